// A page that the tray frees, and the one that takes its place.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, sample, settled, useWindows } from "./fixture";
import { press } from "./scene";
import { ALBUM, attach, photoMenu } from "./scenes_files";

const open = useWindows();

const left = (page: Page) => page.evaluate(() => sessionStorage.length);

async function suspendAndResume(page: Page): Promise<void> {
  await sample(page, (app) => app.emit("suspend", null));
  await expect.poll(() => left(page)).toBe(1);
  await page.reload();
}

/** The first message that begins in sight, and where. */
async function readingPlace(page: Page): Promise<{ position: string | undefined; top: number }> {
  await settled(page);
  return at(page, "messages").evaluate((list) => {
    const edge = list.getBoundingClientRect().top;
    const rows = [...list.querySelectorAll<HTMLElement>("[data-position]")];
    const first = rows.find((row) => row.getBoundingClientRect().top >= edge);
    return { position: first?.dataset["position"], top: (first?.getBoundingClientRect().top ?? 0) - edge };
  });
}

describe("the next page", () => {
  it.each([
    ["texts", "", "many"],
    ["an album", `${ALBUM}300`, "devices"],
  ])("reads on at the same place among %s, with the drafts of all groups", async (_, address, group) => {
    const page = await open(address);
    await openGroup(page, "empty");
    await at(page, "composer").fill("For later");
    await openGroup(page, group);
    await at(page, "composer").fill("Half a thought");
    for (let step = 0; step < 4; step += 1) {
      await at(page, "messages").evaluate((list) => list.scrollBy(0, -777));
      await settled(page);
    }
    await at(page, "jump-to-end").waitFor();
    const before = await readingPlace(page);
    await suspendAndResume(page);
    // The list doesn't correct a pixel.
    const isNear = expect.toSatisfy((top: number) => Math.abs(top - before.top) <= 2);
    await expect.poll(() => readingPlace(page)).toEqual({ position: before.position, top: isNear });
    expect(await at(page, "composer").inputValue()).toBe("Half a thought");
    await openGroup(page, "empty");
    expect(await at(page, "composer").inputValue()).toBe("For later");
  });

  it("has the pending attachments, with their caption, choice of location and reply", async () => {
    const page = await open(`${ALBUM}2`);
    await photoMenu("IMG_2.jpg", "reply")(page);
    await attach(page);
    await at(page, "caption").fill("Both of them");
    await at(page, "keep-location").check();
    await suspendAndResume(page);
    await expect.poll(() => at(page, "attachment-size").count()).toBe(2);
    await at(page, "attach-reply").getByText("IMG_2.jpg").waitFor();
    await at(page, "attach-send").click();
    const sent = { group: "devices", ids: [1, 2], caption: "Both of them", keepLocation: true, replyTo: 3, to: null };
    await expect.poll(() => sample(page, (app) => app.files.sends)).toEqual([sent]);
  });
});

describe("a page", () => {
  it.each([
    ["a device is being added", ["pair-device"]],
    ["a question is open", ["show-members", "leave-group"]],
  ])("stays while %s", async (_, steps) => {
    const page = await open();
    await press(...steps)(page);
    await sample(page, (app) => (app.emit("suspend", null), app.call("used", {})));
    expect(await left(page)).toBe(0);
  });
});
