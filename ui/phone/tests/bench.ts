// What the page costs: its bytes, how soon it can be used on a processor a fourth as fast, and
// how 1,000 messages scroll there. Run by `make bench NAME=phone`; prints one line a figure.

import { readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import type { Browser, CDPSession, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { launch } from "../../tests/browser";
import { CIPHER_PREFIX } from "../offline";
import { Desktop } from "./desktop";
import { baselinePage } from "./baseline";
import { message } from "./messages";
import { BROWSER_OPTIONS, TestPhone } from "./page";
import { type Relay, startRelay } from "./relay";
import { ReverseProxy } from "./tls_proxy";

const PAGE = fileURLToPath(new URL("../../../relay/page/", import.meta.url));
const SLOWDOWN = 4;
const LOADS = 9;
const FIRST_LOADS = 21;
/** What the ratio of two equal pages' medians may reach by chance. */
const NOISE = 1.1;
const FLINGS = 3;
const MESSAGES = 1_000;
const USABLE_MS = 1_000;
/** A frame that takes longer than this is felt as a halt. */
const STALL_MS = 200;

let relay: Relay;
let browser: Browser;

beforeAll(async () => {
  [relay, browser] = await Promise.all([startRelay(), launch(BROWSER_OPTIONS)]);
});

afterAll(async () => {
  await browser.close();
  await relay.close();
});

function tell(figure: string, value: number | string): void {
  process.stdout.write(`phone page: ${figure}: ${value}\n`);
}

const median = (values: readonly number[]): number => [...values].sort((one, other) => one - other)[Math.floor(values.length / 2)] ?? Number.NaN;

async function slow(page: Page): Promise<CDPSession> {
  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setCPUThrottlingRate", { rate: SLOWDOWN });
  return session;
}

/** From the start of the navigation until the screen is there and has been painted. */
async function usableMs(page: Page, screen: string): Promise<number> {
  await page.reload();
  await page.getByTestId(screen).first().waitFor();
  return page.evaluate(() => (globalThis as unknown as { usableAt: Promise<number> }).usableAt);
}

async function watchFor(phone: TestPhone, screens: string): Promise<void> {
  await phone.context.addInitScript((selector) => {
    const usableAt = new Promise<number>((resolve) => {
      new MutationObserver((_, observer) => {
        if (document.querySelector(selector) === null) return;
        observer.disconnect();
        requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
      }).observe(document, { childList: true, subtree: true });
    });
    Object.assign(globalThis, { usableAt });
  }, screens);
}

it("weighs at most 150 KiB before its first transfer", () => {
  const sizes = readdirSync(PAGE).filter((name) => name !== "README.md").map((name) => [name, gzipSync(readFileSync(`${PAGE}${name}`), { level: 9 }).length] as const);
  const total = sizes.filter(([name]) => !name.startsWith(CIPHER_PREFIX)).reduce((sum, [, size]) => sum + size, 0);
  tell("gzip, all files but the cipher's worker", `${total} bytes (${sizes.map(([name, size]) => `${name} ${size}`).join(", ")})`);
  expect(total).toBeLessThanOrEqual(150 * 1024);
});

/** A page with nothing stored. Its proxy keeps the browser from reusing files. */
async function unpaired(files: ReadonlyMap<string, Buffer>): Promise<Page> {
  const proxy = new ReverseProxy(relay.port, createServer());
  for (const [path, body] of files) proxy.replaced.set(path, body);
  await proxy.start();
  const phone = await TestPhone.open(browser, { ...relay, port: proxy.port }, { usesBuiltPage: true });
  onTestFinished(() => phone.close().then(() => proxy.stop()));
  await watchFor(phone, '[data-testid="dead-end"]');
  const page = await phone.tab();
  await slow(page);
  return page;
}

it("loads for the first time as fast as the baseline", async () => {
  // Both pages come from the proxy's memory, and each goes first in turn.
  const released = baselinePage();
  const files = new Map([...released.keys()].map((path) => [path, readFileSync(PAGE + (path.slice("/p/".length) || "index.html"))]));
  const [old, current] = [await unpaired(released), await unpaired(files)];
  const [before, now]: [number[], number[]] = [[], []];
  for (let load = 0; load < FIRST_LOADS; load += 1) {
    for (const page of load % 2 === 0 ? [old, current] : [current, old]) (page === old ? before : now).push(await usableMs(page, "dead-end"));
  }
  const ratio = median(now) / median(before);
  tell(`first load, ${SLOWDOWN}× slower`, `${Math.round(median(now))} ms, baseline ${Math.round(median(before))} ms (${ratio.toFixed(2)})`);
  expect(ratio).toBeLessThanOrEqual(NOISE);
});

it("can be used within a second at a fourth of the speed, and scrolls without a halt", async () => {
  const phone = await TestPhone.open(browser, relay);
  await watchFor(phone, '[data-testid="dead-end"], [data-testid="message"]');
  const first = await phone.tab();
  await slow(first);
  const start: number[] = [];
  for (let load = 0; load < LOADS; load += 1) start.push(await usableMs(first, "dead-end"));
  tell(`usable, nothing stored, ${SLOWDOWN}× slower`, `${Math.round(median(start))} ms (worst ${Math.round(Math.max(...start))})`);
  await first.close();
  const desktop = new Desktop(relay.base);
  const page = await phone.pair(desktop);
  await fill(desktop, page);
  await slow(page);
  const groups: number[] = [];
  for (let load = 0; load < LOADS; load += 1) groups.push(await usableMs(page, "message"));
  tell(`usable, paired, ${MESSAGES} messages stored, ${SLOWDOWN}× slower`, `${Math.round(median(groups))} ms (worst ${Math.round(Math.max(...groups))})`);
  await scroll(page);
  expect(Math.max(median(start), median(groups))).toBeLessThanOrEqual(USABLE_MS);
}, 180_000);

/** Gives the phone all the messages, as answers to what it asked. */
async function fill(desktop: Desktop, page: Page): Promise<void> {
  const words = "the quick brown fox jumps over the lazy dog while somebody waters the tomatoes ".repeat(3);
  desktop.messages.push(...Array.from({ length: MESSAGES }, (_, index) => message(index + 1, `${index + 1} ${words.slice(0, 8 + ((index * 37) % 220))}`, index % 3 === 0 ? { own: true } : {})));
  await desktop.tell({ type: "groups", desktop: "Study", phone: "Pocket", language: "en", groups: [{ id: "home", name: "Home", members: 3, unread: 0, last: MESSAGES, trouble: null }] });
  for (let end = 20; end <= MESSAGES; end += 20) {
    const messages = desktop.messages.slice(end - 20, end);
    await desktop.tell({ type: "tail", group: "home", from: end === 20 ? null : end - 20, messages });
    if (end % 400 === 0) await settled(page, end);
  }
  await settled(page, MESSAGES);
}

async function settled(page: Page, position: number): Promise<void> {
  await expect.poll(() => page.getByTestId("message").last().innerText()).toMatch(new RegExp(`(^|\\D)${position} `));
}

async function scroll(page: Page): Promise<void> {
  await page.getByTestId("message").first().waitFor();
  const flings: number[][] = [];
  for (let fling = 0; fling < FLINGS; fling += 1) {
    await page.getByTestId("messages").evaluate((list) => (list.scrollTop = list.scrollHeight));
    await page.waitForTimeout(300);
    flings.push((await flingUp(page)).sort((one, other) => one - other));
    expect(await page.getByTestId("messages").evaluate((list) => list.scrollTop)).toBe(0);
  }
  const at = (frames: readonly number[], share: number): number => Math.round(frames[Math.min(frames.length - 1, Math.floor(frames.length * share))] ?? 0);
  for (const frames of flings) tell(`scroll of ${MESSAGES} messages, ${SLOWDOWN}× slower`, `${frames.length} frames, p50 ${at(frames, 0.5)} ms, p99 ${at(frames, 0.99)} ms, longest ${at(frames, 1)} ms`);
  // Whatever else this machine does only makes it slower.
  expect(Math.min(...flings.map((frames) => at(frames, 0.99)))).toBeLessThan(STALL_MS);
}

/** Up by most of a screen with each frame, until the oldest message is reached. */
function flingUp(page: Page): Promise<number[]> {
  return page.evaluate(async () => {
    const list = document.querySelector('[data-testid="messages"]');
    if (list === null) return [];
    const taken: number[] = [];
    let last = performance.now();
    for (let frame = 0; frame < 2_000 && list.scrollTop > 0; frame += 1) {
      list.scrollTop -= 300;
      await new Promise((resolve) => requestAnimationFrame(resolve));
      const now = performance.now();
      taken.push(now - last);
      last = now;
    }
    return taken;
  });
}
