// What a person has to see is within the window, and what is not there doesn't count as seen.

import type { Locator } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, DEFAULT_SIZE, openGroup, play, sample, settled, useWindows } from "./fixture";
import { allScenes } from "./scenes";
import { isFullTier, itFull } from "./tier";

const open = useWindows();

/** Whether its middle is in the window, with nothing over it. */
function isInSight(part: Locator): Promise<boolean> {
  return part.evaluate((element) => {
    const { x, y, width, height } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });
}

describe("at 200 %, nobody has to scroll for", () => {
  const cases: [string, string, string][] = [
    ["the error of a page", "pair-wrong-code", '[data-testid="error"]'],
    ["the error of a dialog", "restore-foreign", '[data-testid="error"]'],
    ["the verdict of a test", "relay-test", ".sum"],
    ["why a test failed", "relay-test-failed", '[data-testid="test-cause"]'],
    ["the way out of a panel with an error", "relay-failed", '[data-testid="close-panel"]'],
    ["a message that was found", "search-jump", '.found [data-testid="message-text"]'],
  ];
  it.each(isFullTier ? cases : cases.slice(0, 1))("%s", async (_, name, selector) => {
    const page = await open(allScenes[name]?.address, { zoom: 2 });
    await allScenes[name]?.go?.(page);
    await expect.poll(() => isInSight(page.locator(selector))).toBe(true);
  });
});

it("shows every way to begin in the window as it first opens", async () => {
  const page = await open(allScenes["first-start"]?.address, DEFAULT_SIZE);
  for (const way of ["start-group", "join-with-code", "texts-way", "restore"]) expect([way, await isInSight(at(page, way))]).toEqual([way, true]);
});

itFull.each([420, 560, 760])("counts nothing as read that is below the edge of a window %i high", async (height) => {
  const page = await open("", { height });
  for (const group of ["family", "full"]) {
    await openGroup(page, group);
    await at(page, "new-messages").waitFor();
    await settled(page);
    await settled(page);
    const groups = await sample(page, (app) => app.view.groups);
    const read = groups.find(({ id }) => id === group)?.readPosition;
    const textTop = await page.locator(`[data-position="${read}"] article`).evaluate((text) => text.getBoundingClientRect().top);
    expect(textTop).toBeLessThan(await at(page, "messages").evaluate((list) => list.getBoundingClientRect().bottom));
  }
});

itFull("follows new messages in a group so short that it was never scrolled", async () => {
  const page = await open();
  await sample(page, (app) => {
    app.messages.set("family", []);
    app.change("family", { unread: 0, readPosition: 0, lastPosition: 0 });
  });
  await play(page, "receive", "family", "The first");
  await openGroup(page, "family");
  await at(page, "new-messages").waitFor();
  await at(page, "jump-to-end").waitFor({ state: "detached" });
  await play(page, "receive", "family", "More", 30);
  await expect.poll(() => isInSight(at(page, "message-text").getByText("More 30"))).toBe(true);
});
