// The context menus of messages and groups.

import { describe, expect, it } from "vitest";
import { at, play, sample, useWindows } from "./fixture";
import { itFull } from "./tier";

const open = useWindows();

describe("a context menu", () => {
  it("copies a received message by keyboard, and deletes it after a question", async () => {
    const page = await open();
    await at(page, "messages").waitFor();
    await play(page, "receive", "devices", "A passing thought");
    const message = at(page, "message-text").getByText("A passing thought");
    await message.click({ button: "right" });
    await at(page, "context-menu").waitFor();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("Enter");
    await expect.poll(() => sample(page, (app) => app.copied)).toEqual(["A passing thought"]);
    await message.click({ button: "right" });
    await at(page, "menu-delete").click();
    await at(page, "confirm-go").click();
    await message.waitFor({ state: "detached" });
  });

  itFull("copies the address of a link", async () => {
    const page = await open();
    await at(page, "messages").locator("a").last().click({ button: "right" });
    await at(page, "menu-copy-link").click();
    await expect.poll(() => sample(page, (app) => app.copied)).toEqual(["https://example.org/trains"]);
  });

  itFull("renames a group that isn't open", async () => {
    const page = await open();
    await page.locator('[data-group="family"]').click({ button: "right" });
    await at(page, "menu-rename").click();
    await at(page, "group-name").fill("Harbour");
    await page.keyboard.press("Enter");
    await page.locator('[data-group="family"]').getByText("Harbour").waitFor();
  });
});
