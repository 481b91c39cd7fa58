// Builds the page for phones into relay/page, where the relay takes it into its own binary.
// Nothing depends on the machine, so that the same sources give the same bytes;
// ui/phone/tests/build.test.ts compares them.

import { fileURLToPath } from "node:url";
import { defineConfig } from "vite";
import { CIPHER_PREFIX, offlinePage } from "./offline.ts";
import { phoneTexts, plainText } from "./texts.ts";

const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

export default defineConfig(({ mode }) => ({
  root: here("."),
  base: "./",
  publicDir: here("./public"),
  plugins: [phoneTexts(here("./src/main.ts")), offlinePage()],
  define: { __SAMPLES__: "false", __TEXTS__: JSON.stringify({ "notification-renew": plainText("notification-renew") }) },
  // The page itself is served without a slash at its end, its files below it.
  experimental: { renderBuiltUrl: (file, { hostType }) => (hostType === "html" ? `p/${file}` : { relative: true }) },
  // The hash keeps a tab of an older version from starting a worker that expects other messages.
  worker: { format: "es", rolldownOptions: { output: { entryFileNames: `${CIPHER_PREFIX}[hash].js` } } },
  build: {
    outDir: mode === "check" ? here("../../target/phone-page") : here("../../relay/page"),
    emptyOutDir: true,
    target: ["safari16", "chrome108", "firefox115"],
    // No data: URLs and no inline scripts, so that the strictest policy holds.
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    rolldownOptions: {
      input: { page: here("./index.html"), worker: here("./src/offline/worker.ts") },
      output: { entryFileNames: "[name].js", chunkFileNames: "[name].js", assetFileNames: (asset) => (asset.names.some((name) => name.endsWith(".css")) ? "page.css" : "[name][extname]") },
    },
  },
}));
