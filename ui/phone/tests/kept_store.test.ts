// What the pages of earlier releases stored, opened by the current page with the clock set back.

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { launch } from "../../tests/browser";
import { Computer } from "./computer";
import { KEPT_DATA, type KeptStore, STORE_FILE, UNSENT_FILE, UNSENT_TEXT, writeDatabase } from "./kept_store";
import { BROWSER_OPTIONS, TestPhone } from "./page";
import { startRelay } from "./relay";

const versions = readdirSync(KEPT_DATA).filter((version) => existsSync(join(KEPT_DATA, version, STORE_FILE)));

it.each(versions)("the store of %s has its link and messages, and its upload finishes", async (version) => {
  const kept = JSON.parse(readFileSync(join(KEPT_DATA, version, STORE_FILE), "utf8")) as KeptStore;
  const [relay, browser] = await Promise.all([startRelay(), launch(BROWSER_OPTIONS)]);
  onTestFinished(() => browser.close().then(() => relay.close()));
  const phone = await TestPhone.open(browser, relay);
  const { context } = phone;
  await context.clock.setSystemTime(kept.atMs);
  const computer = await Computer.serve(context);
  const files = computer.accept(kept.offer, UNSENT_FILE.length);
  // The relay's clock isn't set back, so the link doesn't get to see it.
  const tokens = new Set<string | undefined>();
  await context.route(new RegExp(`/v1/mailboxes/${kept.address.mailbox}`), (route) => {
    tokens.add(route.request().headers()["authorization"]);
    return route.abort();
  });
  const blank = await context.newPage();
  await blank.goto(`${phone.url}/icon.svg`);
  await writeDatabase(blank, kept.database);
  await blank.close();

  const page = await phone.tab();
  const shown = (name: string): Promise<string[]> => page.getByTestId(name).allInnerTexts();
  await expect
    .poll(() => shown("message-text"))
    .toEqual(["The code is 4711.", "Train at 8:14?", "Booked.", "See you on the platform", UNSENT_TEXT]);
  const details = { quote: "Train", edited: "edited", reaction: "👍", "passed-on": "Anna", "member-line": "Jonas" };
  for (const [name, text] of Object.entries(details)) expect((await shown(name)).join()).toContain(text);
  await expect.poll(() => computer.content(files)).toEqual(UNSENT_FILE);
  await expect.poll(() => [...tokens]).toEqual([`Bearer ${kept.address.token}`]);
  expect(phone.complaints).toEqual([]);
});
