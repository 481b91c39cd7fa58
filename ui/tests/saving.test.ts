// What takes files out of a conversation: Open, Copy, a selection and automatic saving.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, play, sample, useWindows } from "./fixture";
import { ALBUM, photoMenu } from "./scenes_files";

const open = useWindows();

const row = (page: Page, position: number) => page.locator(`[data-position="${position}"]`);
const calls = (page: Page) => sample(page, (app) => app.files.calls);
const gone = (page: Page, testid: string) => at(page, testid).waitFor({ state: "detached" });
const selected = async (page: Page) => (await at(page, "selection-count").innerText()).replace(/\D/g, "");
const box = (page: Page, number: number) =>
  page.locator(`[data-name="IMG_${number}.jpg"]`).getByTestId("select-message");

describe("a file", () => {
  it("opens with one click, and says so if the app only showed it in its folder", async () => {
    const page = await open(`${ALBUM}2`);
    await at(page, "file-launch").click();
    await expect.poll(() => calls(page)).toEqual([["open", { group: "devices", position: 1 }]]);
    await play(page, "update", "devices", 1, { text: "Script.pdf" });
    await at(page, "file-launch").click();
    await row(page, 1).getByText("The file was saved, but not opened").waitFor();
    // The states of the save can arrive after that answer.
    await sample(page, (app) => app.files.move("devices", 1, { state: "saving" }));
    await row(page, 1).locator('[data-state="saving"]').waitFor();
    expect(await row(page, 1).innerText()).toContain("The file was saved, but not opened");
  });

  it("has no Open unless its type is a passive one", async () => {
    const page = await open("?scene=files");
    await openGroup(page, "states");
    await row(page, 18).getByTestId("file-launch").waitFor();
    await row(page, 19).click({ button: "right" });
    await at(page, "menu-file-save").waitFor();
    expect(await row(page, 19).getByTestId("file-launch").or(at(page, "menu-file-launch")).count()).toBe(0);
  });

  it("is copied itself from the menu and the viewer, and its caption separately", async () => {
    const page = await open(`${ALBUM}2`);
    await photoMenu("IMG_1.jpg", "copy-caption")(page);
    await photoMenu("IMG_1.jpg", "copy")(page);
    await at(page, "file-open").last().click();
    await at(page, "viewer-image").waitFor();
    await page.keyboard.press("Control+c");
    await expect.poll(() => calls(page)).toEqual([2, 3].map((position) => ["copy", { group: "devices", position }]));
    expect(await sample(page, (app) => app.copied)).toEqual(["From the hike"]);
  });

  it("that disappears leaves the app only after a warning, whichever way", async () => {
    const page = await open(`${ALBUM}2`);
    for (const position of [1, 2, 3])
      await play(page, "update", "devices", position, { disappearsAtMs: Date.now() + 3_600_000 });
    await expect.poll(() => at(page, "disappears").count()).toBe(2);
    const click = (testid: string) => () => at(page, testid).click();
    const ways = [
      ...["file-launch", "file-save", "file-save-as", "album-save"].map(click),
      () => photoMenu("IMG_1.jpg", "copy")(page),
      () => photoMenu("IMG_1.jpg", "select")(page).then(click("selection-save")),
    ];
    for (const way of ways) {
      await way();
      await at(page, "keep-copy-cancel").click();
    }
    expect([await calls(page), await at(page, "file-show").count()]).toEqual([[], 0]);
    await at(page, "selection-save").click();
    await at(page, "keep-copy-go").click();
    await expect.poll(() => calls(page)).toEqual([["save", { group: "devices", positions: [2] }]]);
    expect(await at(page, "auto-save-offer").count()).toBe(0);
  });
});

describe("a selection", () => {
  it("takes a range with Shift, saves it in order, and returns to the draft", async () => {
    const page = await open(`${ALBUM}6`);
    await at(page, "composer").fill("Half a thought");
    await photoMenu("IMG_5.jpg", "select")(page);
    await box(page, 2).click({ modifiers: ["Shift"] });
    await box(page, 3).click();
    expect(await selected(page)).toBe("3");
    await at(page, "selection-save").click();
    await expect.poll(() => calls(page)).toEqual([["save", { group: "devices", positions: [3, 5, 6] }]]);
    expect(await page.locator("#composer:focus").inputValue()).toBe("Half a thought");
  });

  it("is deleted after one question", async () => {
    const page = await open(`${ALBUM}3`);
    await photoMenu("IMG_3.jpg", "select")(page);
    await row(page, 1).getByTestId("select-message").click();
    await at(page, "selection-delete").click();
    await at(page, "confirm-go").click();
    await gone(page, "selection-bar");
    expect(await sample(page, (app) => app.rows("devices").map(({ position }) => position))).toEqual([2, 3]);
    expect(await page.locator("dialog").count()).toBe(0);
  });

  it("is forwarded to the chosen group, and stays if that fails", async () => {
    const page = await open(`${ALBUM}3`);
    await photoMenu("IMG_3.jpg", "select")(page);
    await box(page, 1).click();
    await at(page, "selection-forward").click();
    await at(page, "forward-group").selectOption("empty");
    await play(page, "refuse", "forward_messages", "storage", { kind: "full" });
    await at(page, "forward-send").click();
    await at(page, "forward").getByTestId("error").waitFor();
    await play(page, "refuse", "forward_messages", null);
    await at(page, "forward-send").click();
    await page.locator('[data-group="empty"][aria-current]').waitFor();
    expect(await calls(page)).toEqual([["forward", { group: "devices", positions: [2, 4], to: "empty" }]]);
  });

  it("loses a message that is deleted meanwhile, and ends with Escape or a reply", async () => {
    const page = await open(`${ALBUM}3`);
    await photoMenu("IMG_1.jpg", "select")(page);
    await box(page, 3).click();
    await play(page, "erase", "devices", 4);
    await expect.poll(() => selected(page)).toBe("1");
    await page.keyboard.press("Escape");
    await gone(page, "selection-bar");
    await photoMenu("IMG_1.jpg", "select")(page);
    await photoMenu("IMG_2.jpg", "reply")(page);
    await page.locator("#composer:focus").waitFor();
  });
});

describe("automatic saving", () => {
  it("is offered once files have come, begins with their album, and is turned off in the panel", async () => {
    const page = await open(`${ALBUM}5`);
    await at(page, "auto-save-offer").getByTestId("auto-save-choose").click();
    await gone(page, "auto-save-offer");
    expect(await calls(page)).toEqual([["autoSave", { group: "devices", from: 2 }]]);
    await at(page, "show-files").click();
    await at(page, "files-options").click();
    expect(await at(page, "auto-save-folder").innerText()).toBe("/home/anna/Pictures");
    await at(page, "auto-save").click();
    await gone(page, "auto-save-folder");
    expect(await at(page, "auto-save-offer").count()).toBe(0);
    await at(page, "auto-save").click();
    await at(page, "auto-save-folder").waitFor();
    expect((await calls(page)).at(-1)).toEqual(["autoSave", { group: "devices", from: null }]);
  });

  it("never offers to keep files only once, wherever its folder is chosen", async () => {
    const page = await open(`${ALBUM}2`);
    await at(page, "auto-save-offer").waitFor();
    expect(await at(page, "keep-once").count()).toBe(0);
    for (const testid of ["auto-save-decline", "show-files", "files-options", "auto-save"])
      await at(page, testid).click();
    await at(page, "auto-save-folder").waitFor();
    expect(await calls(page)).toEqual([["autoSave", { group: "devices", from: null }]]);
    expect(await sample(page, (app) => app.view.keepOnce ?? null)).toBeNull();
  });

  it("isn't offered without files, nor again after a no", async () => {
    const page = await open(`${ALBUM}2`);
    await at(page, "auto-save-decline").click();
    await gone(page, "auto-save-offer");
    for (const group of ["family", "devices"]) {
      await openGroup(page, group);
      await at(page, "messages").waitFor();
      expect(await at(page, "auto-save-offer").count()).toBe(0);
    }
  });

  it("says once what is wrong with its folder, until another is chosen", async () => {
    const page = await open(`${ALBUM}2`);
    for (const [reason, words] of [
      ["folderMissing", "isn’t there"],
      ["folderFull", "is full"],
      ["folderUnwritable", "takes no files"],
    ] as const) {
      const trouble = { code: "file-not-saved", args: {}, reason } as const;
      await play(page, "change", "devices", { autoSave: { folder: "/media/stick", waiting: 3, trouble } });
      await at(page, "error").getByText(words).waitFor();
    }
    await at(page, "auto-save-choose").click();
    await gone(page, "auto-save-trouble");
  });
});
