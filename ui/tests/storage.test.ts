// Keeping files only once: the three places that ask for it, and the space that groups take.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, play, sample, useWindows } from "./fixture";
import { ALBUM, viewLast } from "./scenes_files";

const open = useWindows();

const WARNING = "the only one on this computer";
const choice = (page: Page) => sample(page, (app) => app.view.keepOnce ?? null);
const gone = (page: Page, testid: string) => at(page, testid).waitFor({ state: "detached" });

describe("keeping files only once", () => {
  it("is preselected in the offer of automatic saving, and declining that offer chooses nothing", async () => {
    const page = await open(`${ALBUM}2`);
    expect(await at(page, "keep-once").getAttribute("aria-checked")).toBe("true");
    expect(await at(page, "keep-once").innerText()).toContain(WARNING);
    await at(page, "auto-save-decline").click();
    await gone(page, "auto-save-offer");
    expect(await choice(page)).toBeNull();
  });

  it("can be deselected before the folder is chosen in the panel", async () => {
    const page = await open(`${ALBUM}2`);
    for (const testid of ["auto-save-decline", "show-files", "files-options", "auto-save", "keep-once"])
      await at(page, testid).click();
    expect(await sample(page, (app) => app.files.calls)).toEqual([]);
    await at(page, "auto-save-set-up").click();
    await at(page, "auto-save-folder").waitFor();
    expect(await choice(page)).toBe(false);
  });

  it.each([
    ["keep-once-yes", true],
    ["keep-once-no", false],
  ])("is asked for once when much could be freed (%s)", async (button, expected) => {
    const page = await open(`${ALBUM}2`);
    await play(page, "set", { keepOnceOffer: 2 ** 30 });
    const question = await at(page, "keep-once-question").innerText();
    expect(question).toContain("1\u00a0GiB");
    expect(question).toContain(WARNING);
    await at(page, button).click();
    await gone(page, "keep-once-question");
    expect(await choice(page)).toBe(expected);
  });

  it("is turned on in the settings after a warning, and frees what they showed", async () => {
    const page = await open(`${ALBUM}2`);
    await at(page, "messages").waitFor();
    await sample(page, (app) => app.files.move("devices", 2, { saved: ["/home/anna/Pictures/IMG_1.jpg"] }));
    await at(page, "settings").click();
    const row = at(page, "group-storage").filter({ hasText: "Can be freed" });
    const size = /Can be freed: \D*([\d.]+\sMiB)/.exec(await row.innerText())?.[1] ?? "no size";
    await at(page, "keep-once").click();
    expect(await at(page, "confirm").innerText()).toContain(WARNING);
    expect(await choice(page)).toBeNull();
    await at(page, "confirm-go").click();
    expect(await at(page, "space-freed").innerText()).toContain(size);
    await at(page, "group-storage").first().getByText("Messages").waitFor();
    expect(await row.count()).toBe(0);
    await at(page, "keep-once").click();
    await expect.poll(() => choice(page)).toBe(false);
  });

  it("makes the viewer download a photo whose saved file turns out to be gone", async () => {
    const page = await open("?scene=files");
    await viewLast(page);
    await sample(page, (app) => {
      for (const row of app.rows("devices"))
        if (row.kind === "files") app.files.move("devices", row.position, { state: "done", isReadable: false });
    });
    await at(page, "viewer-thumbnail").waitFor();
    await at(page, "viewer").getByTestId("file-pause").waitFor();
  });
});
