// The share target. A form on a blank page posts what the system's share sheet would.

import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { launch } from "../../tests/browser";
import { itFull } from "../../tests/tier";
import type { Device } from "../src/addressing/feed";
import { choose, DESK, DEVICES, PIXEL, STUDY } from "./addressing_scene";
import { Computer } from "./computer";
import { Desktop } from "./desktop";
import { holds } from "./looks";
import { BROWSER_OPTIONS, installed, sees, TestPhone } from "./page";
import { exif, PLACE, segment, withSegments } from "./photos";
import { type Relay, startRelay } from "./relay";
import { TlsProxy } from "./tls_proxy";

const LINK = "https://example.org/trains";
let browser: Browser;
let relay: Relay;
let proxy: TlsProxy;
let phone: TestPhone;

beforeAll(async () => {
  [relay, browser] = await Promise.all([startRelay(), launch([...BROWSER_OPTIONS, "--ignore-certificate-errors"])]);
});

beforeEach(async () => {
  proxy = new TlsProxy(relay.port);
  await proxy.start();
  phone = await TestPhone.open(browser, relay, { tlsPort: proxy.port });
});

afterEach(async () => {
  await phone.close();
  await proxy.stop();
  expect(phone.complaints).toEqual([]);
  expect(proxy.requests).not.toContain("POST /p/share");
});

afterAll(async () => {
  await browser.close();
  await relay.close();
});

async function paired(...groups: string[]): Promise<{ page: Page; desktop: Desktop }> {
  const desktop = new Desktop(relay.base);
  const page = await installed(await phone.pair(desktop));
  await desktop.tellGroups(groups);
  await page.getByTestId("no-groups").waitFor({ state: "detached" });
  return { page, desktop };
}

async function share(page: Page, text: string, photos: Buffer[] = [], enctype = "multipart/form-data"): Promise<void> {
  await page.goto("about:blank");
  const fields = `<input name="text" value="${text}"><input type="file" name="files" multiple><button>Share</button>`;
  await page.setContent(`<form method="post" action="${phone.url}/share" enctype="${enctype}">${fields}</form>`);
  await page.setInputFiles(
    "[type=file]",
    photos.map((buffer, index) => ({ name: `${index}.jpg`, mimeType: "image/jpeg", buffer })),
  );
  await page.click("button");
  await page.locator("h1").waitFor();
}

function waiting(page: Page): Promise<number> {
  return page.evaluate(async (url) => (await (await caches.open(`shares ${url}`)).keys()).length, phone.url);
}

function storedDrafts(page: Page): Promise<unknown[]> {
  return page.evaluate(async () => {
    const ask = <Result>(request: IDBRequest<Result>): Promise<Result> =>
      new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await ask(indexedDB.open("sealpost-phone"));
    return ask<unknown[]>(
      database.transaction("single").objectStore("single").getAll(IDBKeyRange.bound("draft:", "draft;")),
    );
  });
}

it("three photos and a link survive a reload, and reach the chosen group without their location", async () => {
  const { page, desktop } = await paired("Home", "Work");
  const computer = await Computer.serve(phone.context);
  const photo = withSegments(await page.screenshot({ type: "jpeg" }), segment(0xe1, "Exif\0\0", exif()));
  await share(page, LINK, [photo, photo, photo]);
  await page.reload();
  await sees(page, "share", "3 files");
  await holds(page, "share");
  await page.getByTestId("share-group").nth(1).click();
  await page.getByTestId("preview-send").click();
  for (const caption of [LINK, "", ""]) {
    const offer = await desktop.hearBody("offerFiles");
    expect(offer).toMatchObject({ group: "Work", caption });
    const files = computer.accept(offer, photo.length);
    await expect.poll(() => computer.content(files)?.includes(PLACE)).toBe(false);
  }
  await sees(page, "conversation", "Work");
  expect(await waiting(page)).toBe(0);
});

it("two shares are kept while offline, and each waits for its own tap even with one group", async () => {
  const { page, desktop } = await paired("Home");
  await proxy.stop();
  await share(page, "first");
  await share(page, "second");
  expect(await page.getByTestId("share-text").inputValue()).toBe("second");
  await page.getByTestId("share-discard").click();
  await expect.poll(() => waiting(page)).toBe(1);
  await page.getByTestId("share-open").click();
  await expect.poll(() => page.getByTestId("share-text").inputValue()).toBe("first");
  await page.getByTestId("share-text").fill("x".repeat(70_000));
  expect(await page.getByTestId("share-group").isDisabled()).toBe(true);
  await page.getByTestId("share-text").fill("first, edited");
  await page.getByTestId("share-group").click();
  await proxy.start();
  expect((await desktop.hearBody("text")).text).toBe("first, edited");
  await page.goBack();
  await page.getByTestId("groups").waitFor();
});

it("a typed caption survives a reload, and a share isn't offered again once its messages are stored", async () => {
  const { page, desktop } = await paired("Home");
  await Computer.serve(phone.context);
  await share(page, LINK, [await page.screenshot({ type: "jpeg" })]);
  await page.getByTestId("share-group").click();
  await page.getByTestId("caption").fill("Our train");
  await expect.poll(() => storedDrafts(page)).toMatchObject([{ text: "Our train" }]);
  await page.reload();
  expect(await page.getByTestId("share-text").inputValue()).toBe("Our train");
  // The page ends before it has removed the share.
  await page.evaluate(() => void (Cache.prototype.delete = () => new Promise(() => {})));
  await page.getByTestId("share-group").click();
  await page.getByTestId("preview-send").click();
  expect((await desktop.hearBody("offerFiles")).caption).toBe("Our train");
  expect(await waiting(page)).toBe(1);
  await page.reload();
  await page.getByTestId("conversation").waitFor();
  expect(await waiting(page)).toBe(0);
  await expect.poll(() => storedDrafts(page)).toEqual([]);
});

it("a share begins with its group's choice of devices, and changes only its own", async () => {
  const { page, desktop } = await paired("Home", "Work");
  await Computer.serve(phone.context);
  const conversation = { revision: 1, timer: null, outdated: [], lines: [], devices: DEVICES };
  const list = (devices: Device[]): Promise<void> =>
    desktop.tell({ type: "tail", group: "Home", from: null, messages: [], conversation: { ...conversation, devices } });
  await list(DEVICES);
  await page.getByTestId("group").first().click();
  await choose(page, "Desk");
  await page.getByTestId("composer").fill("for the desk");
  await expect.poll(() => storedDrafts(page)).toMatchObject([{ text: "for the desk" }]);

  await share(page, LINK);
  await sees(page, "share-group", "Send to Desk\nSend to Work");
  await choose(page, "Desk", "Pixel");
  await expect.poll(async () => (await storedDrafts(page)).length).toBe(2);
  await page.reload();
  await sees(page, "share-group", "Send to Pixel");
  await holds(page, "share-to");
  await list([STUDY, DESK]);
  await sees(page, "to-problem", "Pixel has left");
  expect(await page.getByTestId("share-group").first().isDisabled()).toBe(true);
  await list(DEVICES);
  await page.getByTestId("share-group").first().click();
  expect(await desktop.hearAddressed()).toMatchObject({ to: [PIXEL.id], request: { type: "text", text: LINK } });
  await sees(page, "to", "To Desk");
  expect(await page.getByTestId("composer").inputValue()).toBe("for the desk");

  await share(page, "", [await page.screenshot({ type: "jpeg" })]);
  await page.getByTestId("share-group").first().click();
  await choose(page, "Study");
  await page.getByTestId("preview-send").click();
  expect(await desktop.hearAddressed()).toMatchObject({ to: [STUDY.id, DESK.id], request: { type: "offerFiles" } });
});

it("unpairing erases a waiting share, and the next one is refused", async () => {
  const { page } = await paired("Home");
  await share(page, LINK);
  for (const test of ["back", "this-phone", "unpair", "unpair-confirm", "understood"])
    await page.getByTestId(test).click();
  await expect.poll(() => waiting(page)).toBe(0);
  await share(page, LINK);
  await sees(page, "dead-end", "isn’t paired");
  expect(await waiting(page)).toBe(0);
});

itFull("a share that is empty, malformed, too numerous or expired is refused and deleted", async () => {
  const { page } = await paired("Home");
  const refused = async (words: string): Promise<void> => {
    await sees(page, "dead-end", words);
    await page.getByTestId("understood").click();
    await page.getByTestId("conversation").waitFor();
    expect(await waiting(page)).toBe(0);
  };
  await share(page, "");
  await refused("no text and no file");
  await share(page, LINK, [], "text/plain");
  await refused("couldn’t receive it");
  await share(page, "", Array<Buffer>(101).fill(Buffer.from("x")));
  await refused("up to 100 files");
  await share(page, LINK);
  await page.addInitScript(() => {
    const { now } = Date;
    Date.now = () => now() + 86_400_000;
  });
  await page.reload();
  await refused("more than a day");
});

it("the share target is announced only once a worker that handles it is active", async () => {
  proxy.replaced.set("/p/worker.js", Buffer.from("// A worker that knows no shares."));
  const page = await installed(await phone.tab());
  await page.reload();
  await page.getByTestId("dead-end").waitFor();
  const link = page.locator("link[rel=manifest]");
  expect(await link.count()).toBe(0);
  proxy.replaced.clear();
  await expect.poll(() => page.evaluate(() => dispatchEvent(new Event("online"))).then(() => link.count())).toBe(1);
  const manifest: unknown = await link.evaluate(async ({ href }: HTMLLinkElement) => (await fetch(href)).json());
  expect(manifest).toMatchObject({ display: "standalone", share_target: { action: "share", method: "POST" } });
});
