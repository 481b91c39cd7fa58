// The keys of a link between the page and a real daemon; see docs/wire/link-keys.md.

import type { Page, Response } from "playwright-core";
import { expect, it } from "vitest";
import { itFull } from "../../../tests/tier";
import { open } from "../../src/link/envelope";
import type { Direction, LinkKeys } from "../../src/link/key";
import { Daemon } from "../daemon";
import { readDatabase, writeDatabase } from "../kept_store";
import { openChromium, pair } from "./chromium";
import { exchangeTexts, freeze, moveKeys, storedLink, write } from "./link";

interface Recorded {
  direction: Direction;
  slot: number;
  bytes: Uint8Array;
}

async function paired(): Promise<[Daemon, Page]> {
  const [daemon, page] = [await Daemon.start(), await openChromium()];
  await pair(daemon, page);
  await page.getByTestId("composer").waitFor();
  return [daemon, page];
}

async function envelopesOf(response: Response): Promise<Recorded[]> {
  const request = response.request();
  const [slot, bytes] = [/\/b2a\/(\d+)$/.exec(request.url())?.[1], request.postDataBuffer()];
  if (slot !== undefined && bytes !== null) return [{ direction: "b2a", slot: Number(slot), bytes }];
  if (!request.url().includes("/a2b?after=")) return [];
  const { envelopes } = (await response.json()) as { envelopes: { seq: number; data: string }[] };
  return envelopes.map(({ seq, data }) => ({ direction: "a2b", slot: seq, bytes: Buffer.from(data, "base64url") }));
}

/** The directions in which `keys` open an envelope with `marker`. */
function exposed(recorded: Recorded[], keys: LinkKeys, marker: string): Set<Direction> {
  const found = recorded.filter(({ direction, slot, bytes }) => {
    const opened = open(keys, direction, slot, null, bytes);
    return opened.is === "ok" && Buffer.from(opened.payload).includes(marker);
  });
  return new Set(found.map(({ direction }) => direction));
}

it("the phone's store opens no recorded text, and an older copy of it catches up", async () => {
  const [daemon, page] = await paired();
  const [copy, { keys }, url] = [await readDatabase(page), await storedLink(page), page.url()];
  expect(JSON.stringify(copy)).not.toMatch(/linkKey|exchange/);
  const responses: Response[] = [];
  page.on("response", (response) => responses.push(response));
  const texts = await exchangeTexts(daemon, page, "with the marker");
  const recorded = async (): Promise<Recorded[]> => (await Promise.all(responses.map(envelopesOf))).flat();
  await expect.poll(async () => exposed(await recorded(), (await storedLink(page)).keys, "marker").size).toBe(0);
  expect(exposed(await recorded(), keys, "marker")).toEqual(new Set(["a2b", "b2a"]));

  // With this text the daemon erases the key that the copy writes with.
  await write(daemon, page, "Before the restore");
  await daemon.settle();
  await page.goto(`${url}/icon.svg`);
  await page.evaluate(() => void indexedDB.deleteDatabase("sealpost-phone"));
  await writeDatabase(page, copy);
  await page.goto(url);
  await write(daemon, page, "After the restore");
  texts.push("Before the restore", "After the restore");
  await expect.poll(() => page.getByTestId("message-text").allInnerTexts()).toEqual(texts);
  expect((await storedLink(page)).skipped).toBeUndefined();
});

itFull("a tab that slept while another moved the keys goes on with the new ones", async () => {
  const [daemon, page] = await paired();
  const wake = await freeze(page);
  const other = await page.context().newPage();
  await other.goto(page.url());
  const texts = await moveKeys(daemon, other, "in the other tab");
  const { epoch } = (await storedLink(other)).keys.chains.b2a;
  await other.goto("about:blank");
  const put = page.waitForRequest(/\/b2a\/\d+$/);
  await wake();
  texts.push(...(await exchangeTexts(daemon, page, "after waking")));
  const first = (await put).postDataBuffer();
  expect(first?.[0]).toBe(2);
  expect(first?.readUint32BE(10)).toBeGreaterThanOrEqual(epoch);
  await expect.poll(() => page.getByTestId("message-text").allInnerTexts()).toEqual(texts);
  expect((await storedLink(page)).skipped).toBeUndefined();
});
