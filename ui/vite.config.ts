import { fileURLToPath } from "node:url";
import { svelte } from "@sveltejs/vite-plugin-svelte";
import { defineConfig } from "vitest/config";

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

/** What each mode of vitest runs, besides the plain tests. */
const tests: Record<string, string[]> = {
  // In Chromium; see ui/tests/browser.ts and ui/phone/tests/page.ts.
  browser: ["tests/**/*.test.ts"],
  phone: ["phone/tests/*.test.ts"],
  // The phone page with a real daemon.
  system: ["phone/tests/system/*.test.ts"],
  screenshots: ["tests/screenshots.ts"],
  bench: ["phone/tests/bench*.ts"],
  keep: ["phone/tests/keep.ts"],
};

// `--mode samples` builds the same window on sample data instead of the app, for
// looking at it in a browser; such a build never lands in ui/dist.
export default defineConfig(({ command, mode }) => {
  const samples = mode === "samples" || (command === "serve" && mode !== "test");
  return {
    root: here("."),
    base: "./",
    publicDir: false,
    plugins: [svelte({ configFile: here("./svelte.config.js") })],
    define: { __SAMPLES__: JSON.stringify(samples) },
    server: { port: 5173, strictPort: true, fs: { allow: [here("..")] } },
    build: {
      outDir: mode === "samples" ? here("../target/ui-samples") : here("./dist"),
      emptyOutDir: true,
      target: ["safari16", "chrome108"],
      // No data: URLs and no inline scripts, so that the strictest policy holds.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
    },
    test: {
      include: tests[mode] ?? ["src/**/*.test.ts", "phone/src/**/*.test.ts", "tools/**/*.test.ts"],
      // The windows of one file are drawn while another file waits for its own. Vitest's default
      // would run the unit tests of a two-core machine on one core.
      maxWorkers: mode === "test" ? "100%" : 2,
      // Saves loading Playwright for each file; every file still has its own browser.
      isolate: mode !== "browser",
      environment: "node",
      env: { TZ: "Europe/Berlin" },
      // What is waited for comes by itself: a limit only says how long a run takes that fails.
      testTimeout: ["bench", "screenshots", "system"].includes(mode) ? 300_000 : 120_000,
      hookTimeout: 120_000,
      expect: { poll: { timeout: 60_000 } },
    },
  };
});
