// The built window in a real browser, under a policy as strict as the app's own: whatever
// the policy or the window complains about ends the test.

import { execFileSync } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";

const BUILT = fileURLToPath(new URL("../../target/ui-samples", import.meta.url));
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'";
const TYPES: Record<string, string> = {
  ".css": "text/css",
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

/** How long something in a window may take to come; only a run that fails takes so long. */
export const PATIENCE_MS = 60_000;

export interface Look {
  colorScheme?: "light" | "dark";
  forcedColors?: "active" | "none";
  reducedMotion?: "reduce" | "no-preference";
  width?: number;
  height?: number;
  /** 2 for a zoom of 200 %: half the room, twice the dots. */
  zoom?: number;
}

/** Runs in a page before its own script, and takes away what that can't count on. */
export function restrict(): void {
  // A build rewrites syntax for its oldest browsers (Safari 16, Chrome 108), and adds no function.
  const younger: [object, string[]][] = [
    [URL, ["canParse", "parse"]],
    [Array.prototype, ["toReversed", "toSorted", "toSpliced", "with"]],
    [String.prototype, ["isWellFormed", "toWellFormed"]],
    [Set.prototype, ["difference", "intersection", "isSubsetOf", "union"]],
    [Uint8Array, ["fromBase64", "fromHex"]],
    [Uint8Array.prototype, ["toBase64", "toHex"]],
    [Object, ["groupBy"]],
    [Map, ["groupBy"]],
    [Promise, ["try", "withResolvers"]],
    [AbortSignal, ["any"]],
    [Response.prototype, ["bytes"]],
  ];
  for (const [owner, names] of younger) for (const name of names) Reflect.deleteProperty(owner, name);
  // As in the app, where nobody may change what all objects share.
  Object.freeze(Object.prototype);
}

/** Loads the window and waits for its first view: until then it takes no keys. */
export async function visit(page: Page, url: string): Promise<void> {
  await page.goto(url);
  const staysStarting = new URL(url).searchParams.get("scene")?.startsWith("starting") === true;
  await page.waitForSelector(staysStarting ? "main" : 'main:not([data-testid="starting"])');
}

export class Window {
  private constructor(
    readonly page: Page,
    readonly complaints: string[],
  ) {}

  static async open(browser: Browser, base: string, address: string, look: Look = {}): Promise<Window> {
    const { colorScheme = "light", forcedColors = "none", reducedMotion = "reduce" } = look;
    const { width = 1180, height = 760, zoom = 1 } = look;
    const page = await browser.newPage({
      viewport: { width: Math.round(width / zoom), height: Math.round(height / zoom) },
      deviceScaleFactor: zoom,
      colorScheme,
      forcedColors,
      reducedMotion,
      locale: "en-GB",
    });
    page.setDefaultTimeout(PATIENCE_MS);
    const complaints: string[] = [];
    page.on("pageerror", (error) => complaints.push(error.message));
    page.on("console", (line) => {
      if (line.type() === "error" || line.type() === "warning") complaints.push(line.text());
    });
    await page.addInitScript(restrict);
    await visit(page, `${base}/index.html${address}`);
    return new Window(page, complaints);
  }
}

/** Returns the path of this system's Chromium, trying the `preferred` names first. */
export function findChromium(...preferred: readonly string[]): string {
  const script = fileURLToPath(new URL("../../scripts/find-chromium", import.meta.url));
  return execFileSync(script, preferred, { encoding: "utf8" }).trim();
}

/** Chromium, with whatever else one test needs of it. */
export function launch(more: readonly string[] = []): Promise<Browser> {
  return chromium.launch({
    // The whole browser draws its own toolbars for each window, headless too: three times the work.
    executablePath: findChromium("chromium-headless-shell"),
    args: ["--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync", ...more],
  });
}

/** The built window, read once: a build that runs meanwhile must not change it under a test. */
async function readBuilt(): Promise<Map<string, Buffer>> {
  const entries = await readdir(BUILT, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const files = await Promise.all(paths.map(async (path) => [path, await readFile(path)] as const));
  return new Map(files);
}

export async function serve(): Promise<{ base: string; server: Server }> {
  const built = await readBuilt();
  const server = createServer((request, response) => {
    const path = join(BUILT, normalize(new URL(request.url ?? "/", "http://window").pathname));
    const bytes = built.get(path);
    if (bytes === undefined) {
      response.writeHead(404).end();
      return;
    }
    response.writeHead(200, {
      "content-type": TYPES[extname(path)] ?? "application/octet-stream",
      "content-security-policy": POLICY,
      // Lets a page that is loaded again reuse the compiled script.
      "cache-control": "max-age=3600",
    });
    response.end(bytes);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return { base: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, server };
}
