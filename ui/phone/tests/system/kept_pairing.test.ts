// A daemon and its phone as earlier releases stored them, opened by the current ones with the clocks set back.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { Daemon } from "../daemon";
import {
  KEPT_DATA,
  PAIRED_COMPUTER,
  PAIRED_STORE_FILE,
  type PairedStore,
  UNREAD_TEXT,
  UNSENT_TEXT,
  writeDatabase,
} from "../kept_store";
import { openChromium } from "./chromium";
import { moveKeys, storedLink } from "./link";

/** Keys move since release 0.3. */
const versions = readdirSync(KEPT_DATA).filter((version) => !["0.1.0", "0.2.0"].includes(version));

it.each(versions)("the moved keys of %s deliver what was under way, and move again", async (version) => {
  const kept = JSON.parse(readFileSync(join(KEPT_DATA, version, PAIRED_STORE_FILE), "utf8")) as PairedStore;
  const page = await openChromium();
  const daemon = await Daemon.startKept(join(KEPT_DATA, version, PAIRED_COMPUTER), kept.atMs);
  await page.clock.setSystemTime(kept.atMs);
  const url = `http://127.0.0.1:${daemon.port}/p`;
  await page.goto(`${url}/icon.svg`);
  await writeDatabase(page, kept.database);

  // The page hasn't run yet, so this is what each side had stored.
  const { a2b, b2a } = (await storedLink(page)).keys.chains;
  expect(Math.min(a2b.epoch, b2a.epoch)).toBeGreaterThan(1);
  expect(JSON.stringify(kept.database)).not.toMatch(new RegExp(`linkKey|${UNREAD_TEXT}`));
  await daemon.settle();
  expect(await daemon.call("protection", { group: daemon.group })).toMatchObject([{ state: "protected" }]);
  expect((await daemon.messages()).at(-1)).toMatchObject({ text: UNREAD_TEXT });

  await page.goto(url);
  await expect.poll(async () => (await daemon.messages()).at(-1)).toMatchObject({ text: UNSENT_TEXT });
  const texts = [...kept.texts, UNREAD_TEXT, UNSENT_TEXT, ...(await moveKeys(daemon, page, "after the upgrade"))];
  await expect.poll(() => page.getByTestId("message-text").allInnerTexts()).toEqual(texts);
  await daemon.settle();
  expect(await daemon.messages()).toMatchObject(texts.map((text) => ({ text })));
  expect((await storedLink(page)).skipped).toBeUndefined();
});
