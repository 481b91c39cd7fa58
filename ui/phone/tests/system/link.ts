// The link between a page and a daemon: texts through it, its stored keys, and a tab that stands still.

import type { Page } from "playwright-core";
import { expect } from "vitest";
import type { LinkRow } from "../../src/link/step";
import type { Daemon } from "../daemon";

const API = /\/v1\//;

export async function exchangeTexts(daemon: Daemon, page: Page, when: string): Promise<string[]> {
  const [question, answer] = [`Question ${when}`, `Answer ${when}`];
  await daemon.send(question);
  await page.getByTestId("message-text").getByText(question).waitFor();
  await write(daemon, page, answer);
  return [question, answer];
}

/** Writes a text on the phone, and waits until the daemon has it. */
export async function write(daemon: Daemon, page: Page, text: string): Promise<void> {
  await page.getByTestId("composer").fill(text);
  await page.getByTestId("send").click();
  await expect.poll(async () => (await daemon.messages()).at(-1)).toMatchObject({ text });
}

export function storedLink(page: Page): Promise<LinkRow> {
  return page.evaluate(async () => {
    const ask = <Result>(request: IDBRequest<Result>): Promise<Result> =>
      new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await ask(indexedDB.open("sealpost-phone"));
    const request = database.transaction("single").objectStore("single").get("link") as IDBRequest<LinkRow>;
    database.close();
    return ask(request);
  });
}

/** Exchanges texts, and waits until the page has moved both chains. */
export async function moveKeys(daemon: Daemon, page: Page, when: string): Promise<string[]> {
  await expect.poll(() => storedLink(page)).toHaveProperty("keys");
  const before = (await storedLink(page)).keys.chains;
  const texts = await exchangeTexts(daemon, page, when);
  for (const direction of ["a2b", "b2a"] as const) {
    const epoch = async (): Promise<number> => (await storedLink(page)).keys.chains[direction].epoch;
    await expect.poll(epoch).toBeGreaterThan(before[direction].epoch);
  }
  return texts;
}

/** Cuts off a tab that goes on believing that it leads. Returns the function that reconnects it. */
export async function freeze(page: Page): Promise<() => Promise<void>> {
  await page.addInitScript(() => {
    Object.defineProperty(BroadcastChannel.prototype, "onmessage", { set: () => {} });
    globalThis.setInterval = (() => 0) as unknown as typeof setInterval;
  });
  await page.route(API, (route) => route.abort());
  await page.reload();
  await page.waitForRequest(API);
  await page.evaluate(() => localStorage.removeItem("sealpost-lead"));
  return async () => {
    await page.unroute(API);
    await page.evaluate(() => dispatchEvent(new Event("online")));
  };
}
