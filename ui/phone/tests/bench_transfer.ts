// Sends 200 MB from the page to a daemon and back, beside a plain HTTP upload and download in the
// same browser. `make bench NAME=phone` runs it on a loopback that is limited to 300 Mbit/s.
// With PROFILE=1, it also prints where the page's thread spends its time.

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createReadStream, createWriteStream, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { chromium, type Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { findChromium } from "../../tests/browser";
import { Daemon } from "./daemon";
import { BROWSER_OPTIONS, HOST } from "./page";
import { pair } from "./system/chromium";

const FILE_BYTES = 200_000_000;
const ROUNDS = Number(process.env["ROUNDS"] ?? 3);
const TIMEOUT_MS = 900_000;
const PROFILE_ROWS = 10;

/** A transfer ends when the whole file is on the other side's disk. */
interface Contender {
  page: Page;
  upload(path: string): Promise<void>;
  startDownload(): Promise<void>;
}

async function plainHttp(page: Page, stored: string): Promise<Contender> {
  const server = createServer((request, response) => {
    if (request.method === "PUT") void pipeline(request, createWriteStream(stored)).then(() => response.end());
    else if (request.url === "/file") createReadStream(stored).pipe(response);
    else response.setHeader("content-type", "text/html").end('<input type="file"><a href="file" download>Save</a>');
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  await page.goto(`http://${HOST}:${(server.address() as AddressInfo).port}/`);
  const input = page.locator("input");
  return {
    page,
    async upload(path) {
      await input.setInputFiles(path);
      await input.evaluate(async ({ files }: HTMLInputElement) => {
        await fetch("file", { method: "PUT", body: files?.item(0) ?? null });
      });
    },
    startDownload: () => page.locator("a").click(),
  };
}

async function sealpost(page: Page, daemon: Daemon): Promise<Contender> {
  await pair(daemon, page);
  const save = page.getByTestId("file-save");
  return {
    page,
    async upload(path) {
      const earlier = await save.count();
      await page.getByTestId("attach").click();
      const [chooser] = await Promise.all([page.waitForEvent("filechooser"), page.getByTestId("attach-file").click()]);
      await chooser.setFiles(path);
      await page.getByTestId("preview-send").click();
      await save.nth(earlier).waitFor();
    },
    startDownload: () => save.last().click(),
  };
}

/** Returns the speed of `transfer` in MB/s. */
async function measure(page: Page, transfer: () => Promise<unknown>): Promise<number> {
  const stopProfile = process.env["PROFILE"] ? await startProfile(page) : null;
  const start = performance.now();
  await transfer();
  const speed = FILE_BYTES / 1000 / (performance.now() - start);
  await stopProfile?.();
  return speed;
}

/** Returns a function that prints the functions with the most samples since this call. */
async function startProfile(page: Page): Promise<() => Promise<void>> {
  const session = await page.context().newCDPSession(page);
  await session.send("Profiler.enable");
  await session.send("Profiler.start");
  return async () => {
    const { nodes, samples = [] } = (await session.send("Profiler.stop")).profile;
    const hits = new Map<string, number>();
    for (const { callFrame, hitCount = 0 } of nodes) {
      hits.set(callFrame.functionName, (hits.get(callFrame.functionName) ?? 0) + hitCount);
    }
    const top = [...hits].sort(([, one], [, other]) => other - one).slice(0, PROFILE_ROWS);
    const shares = top.map(([name, count]) => `${name} ${Math.round((100 * count) / samples.length)} %`);
    process.stdout.write(`  ${shares.join(", ")}\n`);
  };
}

async function thereAndBack(contender: Contender, path: string): Promise<{ up: number; down: number }> {
  const { page } = contender;
  const up = await measure(page, () => contender.upload(path));
  const saved = page.waitForEvent("download").then((download) => download.path());
  const down = await measure(page, () => Promise.all([contender.startDownload(), saved]));
  expect(readFileSync(await saved).equals(readFileSync(path))).toBe(true);
  return { up, down };
}

// Browsers treat a loopback address like HTTPS, and any other name as insecure.
it.for([
  ["plain HTTP", HOST],
  ["secure context", "127.0.0.1"],
])("carries 200 MB there and back: %s", { timeout: TIMEOUT_MS }, async ([name, host]) => {
  const daemon = await Daemon.start(undefined, host);
  const path = join(daemon.folder, "recording.bin");
  writeFileSync(path, randomBytes(FILE_BYTES));
  // An ordinary context would keep IndexedDB in memory, as a private tab does.
  const context = await chromium.launchPersistentContext("", {
    executablePath: findChromium("chromium-headless-shell"),
    args: ["--no-sandbox", "--disable-gpu", ...BROWSER_OPTIONS],
    viewport: { width: 390, height: 780 },
  });
  onTestFinished(() => context.close());
  context.setDefaultTimeout(TIMEOUT_MS);
  // With only a loopback interface, Chromium reports that it is offline.
  await context.addInitScript(() => Object.defineProperty(navigator, "onLine", { value: true }));
  const plain = await plainHttp(await context.newPage(), join(daemon.folder, "uploaded.bin"));
  const ours = await sealpost(await context.newPage(), daemon);
  for (let round = 1; round <= ROUNDS; round += 1) {
    const [peer, own] = [await thereAndBack(plain, path), await thereAndBack(ours, path)];
    const figures = (["up", "down"] as const).map(
      (way) => `${way} ${own[way].toFixed(1)} of ${peer[way].toFixed(1)} MB/s (${(own[way] / peer[way]).toFixed(2)})`,
    );
    process.stdout.write(`phone transfer: ${name}, round ${round}: ${figures.join(", ")}\n`);
  }
});
