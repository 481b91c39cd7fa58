// The page of the release in SEALPOST_COMPAT_RELEASE, with the current daemon. scripts/compat runs it.

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { Daemon } from "../daemon";
import { installed } from "../page";
import { openChromium, pair } from "./chromium";
import { startFrontEnd } from "./servers";

const RELEASE = process.env["SEALPOST_COMPAT_RELEASE"];
if (RELEASE === undefined) throw new Error("no release is chosen: run scripts/compat page");
const PAGE = join(RELEASE, "source/relay/page");

/** Release 0.1 has neither a daemon nor a service worker. */
const isFirstRelease = basename(RELEASE) === "0.1.0";

async function exchangeTexts(daemon: Daemon, page: Page, when: string): Promise<string[]> {
  const [question, answer] = [`Question ${when}`, `Answer ${when}`];
  await daemon.send(question);
  await page.getByTestId("message-text").getByText(question).waitFor();
  await page.getByTestId("composer").fill(answer);
  await page.getByTestId("send").click();
  await expect.poll(async () => (await daemon.messages()).at(-1)).toMatchObject({ text: answer });
  return [question, answer];
}

/** Reloads the page, and returns the URL of its script, which names the build. */
async function reload(page: Page): Promise<string | null> {
  await page.reload();
  await page.waitForSelector("main");
  return page.locator("script").getAttribute("src");
}

/** The page looks for an update whenever it is shown. */
async function untilWorkerIsReplaced(page: Page): Promise<void> {
  const oldWorker = await page.evaluateHandle(() => navigator.serviceWorker.controller);
  const show = async (old: ServiceWorker | null): Promise<object> => {
    const { installing, waiting } = await navigator.serviceWorker.ready;
    const next = installing ?? waiting;
    if (next === null) document.dispatchEvent(new Event("visibilitychange"));
    return { old: old?.state, next: next?.state };
  };
  await expect.poll(() => oldWorker.evaluate(show), { interval: 1000 }).toEqual({ old: "redundant" });
}

it(`a phone paired with ${basename(RELEASE)} goes on with its old page and after its update`, async () => {
  const daemon = await Daemon.start(isFirstRelease ? undefined : join(RELEASE, "target/debug/sealpost"));
  const { proxy, url } = await startFrontEnd(daemon.port);
  // While the front end serves the old worker, the browser stays with the page in its cache.
  for (const name of isFirstRelease ? readdirSync(PAGE) : ["worker.js"]) {
    proxy.replaced.set(name === "index.html" ? "/p" : `/p/${name}`, readFileSync(join(PAGE, name)));
  }
  const page = await openChromium();
  const errors: Error[] = [];
  page.on("pageerror", (error) => errors.push(error));
  await pair(daemon, page, url);
  await page.getByTestId("group").click();
  const texts = await exchangeTexts(daemon, page, "after pairing");
  if (!isFirstRelease) await installed(page);

  await daemon.restart();
  const oldScript = await reload(page);
  expect(readFileSync(join(PAGE, "index.html"), "utf8")).toContain(`"${oldScript}"`);
  await page.getByTestId("group").click();
  texts.push(...(await exchangeTexts(daemon, page, "on the old page")));

  proxy.replaced.clear();
  if (!isFirstRelease) await untilWorkerIsReplaced(page);
  expect(await reload(page)).not.toBe(oldScript);
  texts.push(...(await exchangeTexts(daemon, page, "on the new page")));
  await expect.poll(() => page.getByTestId("message-text").allInnerTexts()).toEqual(texts);
  // The computer has told the old page what it can do, and the new page has to know that too.
  await page.getByTestId("notifications-offer").waitFor();
  expect(errors).toEqual([]);
});
