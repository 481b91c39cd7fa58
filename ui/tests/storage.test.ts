// Keeping files only once: the two places that ask for it. Also the space that groups take, and freeing it.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, play, sample, useWindows } from "./fixture";
import { ALBUM, freeSpace, removeAuthor, viewLast } from "./scenes_files";

const open = useWindows();

const WARNING = "the only one on this computer";
const choice = (page: Page) => sample(page, (app) => app.view.keepOnce ?? null);
const gone = (page: Page, testid: string) => at(page, testid).waitFor({ state: "detached" });

describe("keeping files only once", () => {
  it.each([
    ["keep-once-yes", true],
    ["keep-once-no", false],
  ])("is asked for once when much could be freed (%s)", async (button, expected) => {
    const page = await open(`${ALBUM}2`);
    await play(page, "set", { keepOnceOffer: 2 ** 30 });
    const question = await at(page, "keep-once-question").innerText();
    expect(question).toContain("1\u00a0GiB");
    for (const words of [WARNING, "never touched", "Downloads isn’t one"]) expect(question).toContain(words);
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

describe("freeing space", () => {
  const names = (page: Page) => at(page, "remaining-copy").getByTestId("file-name").allTextContents();
  const remove = (page: Page, name: string) =>
    at(page, "remaining-copy").filter({ hasText: name }).getByTestId("remove-copy").click();

  it("says which files become the only ones, and lists the copies that stay", async () => {
    const page = await open("?scene=files");
    await at(page, "messages").waitFor();
    await sample(page, (app) => {
      app.files.move("devices", 3, { saved: ["/home/anna/Documents/Rental agreement.pdf"] });
      app.files.move("devices", 4, { saved: ["/home/anna/Downloads/IMG_2041.jpg"] });
    });
    await at(page, "settings").click();
    await at(page, "free-space").click();
    expect(await at(page, "confirm").innerText()).toContain("the only ones on this computer");
    await at(page, "confirm-go").click();
    expect(await at(page, "space-freed").innerText()).toContain("1.1\u00a0MiB");
    expect(await names(page)).toContain("IMG_2041.jpg");
    expect(await names(page)).not.toContain("Rental agreement.pdf");
  });

  it("removes one of those by its name, after saying that it may be the last", async () => {
    const page = await open("?scene=files");
    await freeSpace(page);
    const count = (await names(page)).length;
    await remove(page, "IMG_2041.jpg");
    expect(await at(page, "confirm").innerText()).toMatch(/may be the last copy.*IMG_2041\.jpg/s);
    await at(page, "confirm-go").click();
    await expect.poll(() => names(page)).not.toContain("IMG_2041.jpg");
    await expect.poll(() => at(page, "space-freed").innerText()).toContain("3.2\u00a0MiB");
    expect(await at(page, "remaining-copies").innerText()).toContain(`${count - 1} copies stay`);
    await page.locator('[data-testid="free-space"]:focus').waitFor();
  });

  it("doesn't claim to have removed a copy that an upload needs", async () => {
    const page = await open("?scene=files");
    await freeSpace(page);
    await sample(page, (app) => app.files.move("devices", 2, { state: "uploading" }));
    await remove(page, "Screenshot.png");
    await at(page, "confirm-go").click();
    await at(page, "confirm").getByText("The copy wasn’t removed").waitFor();
    await at(page, "confirm-cancel").click();
    expect(await names(page)).toContain("Screenshot.png");
  });
});

describe("removing a member", () => {
  it("warns of its files that aren't on this computer, and only of those", async () => {
    const page = await open("?scene=files");
    await removeAuthor(page);
    expect(await at(page, "confirm").innerText()).toMatch(/2\S? messages have files.*Download them first/s);
    await at(page, "confirm-cancel").click();
    await sample(page, (app) => [1, 5].forEach((at) => app.files.move("devices", at, { isReadable: true })));
    await at(page, "remove-member").click();
    expect(await at(page, "confirm").innerText()).not.toContain("Download them first");
  });
});
