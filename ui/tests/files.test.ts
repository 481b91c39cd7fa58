// Files in a conversation: cards, images, the viewer, the Files panel and the settings.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, sample, settled, useWindows } from "./fixture";
import { search } from "./scene";
import { viewLast } from "./scenes_files";
import { itFull } from "./tier";

const open = useWindows();
const FILES = "?scene=files";

const row = (page: Page, position: number) => page.locator(`[data-position="${position}"]`);
const focused = (page: Page) => page.evaluate(() => document.activeElement?.getAttribute("data-testid"));
const viewed = (page: Page) => at(page, "viewer").getByTestId("file-name").textContent();

describe("a file's card", () => {
  it("leads from Download to Show in folder by keyboard, and announces the end", async () => {
    const page = await open(FILES);
    await row(page, 5).getByTestId("file-download").focus();
    for (const next of ["file-pause", "file-resume", "file-pause"]) {
      await page.keyboard.press("Enter");
      await expect.poll(() => focused(page)).toBe(next);
    }
    await sample(page, (app) =>
      app.files.move("devices", 5, { state: "done", saved: ["/home/anna/Downloads/Holiday"] }),
    );
    await expect.poll(() => focused(page)).toBe("file-show");
    expect(await at(page, "spoken").textContent()).toMatch(/Holiday 2026.*Saved in .Downloads/);
    await page.keyboard.press("Enter");
    await expect.poll(() => sample(page, (app) => app.files.shown)).toEqual([5]);
  });

  it("shows progress without reading or redrawing any other message", async () => {
    const page = await open(FILES);
    await row(page, 5).getByTestId("file-download").click();
    await at(page, "file-pause").waitFor();
    await sample(page, (app) => app.files.move("devices", 5, { doneBytes: 1e9, bytesPerSecond: 1e7 }));
    // The downloaded photo replaces its thumbnail a moment after the page has opened.
    await row(page, 4).locator('[data-sharp="true"]').waitFor();
    await settled(page);
    const others = await sample(page, async (app) => {
      const found: string[] = [];
      const call = app.call.bind(app);
      app.call = (command, args) => (found.push(command), call(command, args));
      new MutationObserver((changes) => {
        for (const { target } of changes) {
          const element = target instanceof Element ? target : target.parentElement;
          if (!element?.closest('[data-position="5"] [data-testid="file-card"]')) found.push(target.nodeName);
        }
      }).observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true });
      for (let step = 1; step <= 10; step += 1) {
        app.files.move("devices", 5, { doneBytes: 1e9 + step * 1e8 });
        await new Promise(requestAnimationFrame);
      }
      return found;
    });
    expect(others).toEqual([]);
    expect(await row(page, 5).innerText()).toMatch(/1\.9\sGiB.* of .*3\.9\sGiB[^]*9\.5\sMiB.*4 minutes/);
  });

  it.each(["en", "pseudo-rtl"])("shows a name as text, with its real extension at the right (%s)", async (language) => {
    const page = await open(`${FILES}&lang=${language}`);
    await openGroup(page, "states");
    for (const [position, extension] of [
      [18, ".pdf"],
      [19, ".exe"],
    ] as const) {
      const name = row(page, position).getByTestId("file-name");
      expect(await name.locator(".extension").textContent()).toBe(extension);
      const [card, stem, ending] = await Promise.all(
        [row(page, position).getByTestId("file-card"), name.locator(".stem"), name.locator(".extension")].map((part) =>
          part.evaluate((element) => element.getBoundingClientRect().toJSON() as DOMRect),
        ),
      );
      expect(ending?.left).toBeCloseTo(stem?.right ?? NaN, 0);
      expect(ending?.right).toBeLessThanOrEqual(card?.right ?? NaN);
    }
    expect(await row(page, 19).getByTestId("file-name").textContent()).toMatch(/^<b>Invoice[^\u202e]*$/);
  });

  it("names whom the files on a full relay wait for", async () => {
    const page = await open(FILES);
    await openGroup(page, "states");
    expect(await row(page, 20).innerText()).toMatch(/full of files for \S?Attic, Jonas.*Download them there/s);
  });

  itFull("does not withdraw an own transfer when its save is cancelled", async () => {
    const page = await open(FILES, { height: 4000 });
    await openGroup(page, "states");
    await sample(page, (app) => app.files.move("states", 1, { state: "saving", savingTo: "/home/anna" }));
    await row(page, 1).locator('[data-state="saving"]').getByTestId("file-cancel").click();
    await expect.poll(() => row(page, 1).getByTestId("file-card").getAttribute("data-state")).toBe("done");
  });

  itFull("asks before it cancels an upload", async () => {
    const page = await open(FILES, { height: 4000 });
    await openGroup(page, "states");
    await row(page, 1).getByTestId("file-cancel").click();
    await at(page, "confirm-cancel").click();
    expect(await row(page, 1).getByTestId("file-card").getAttribute("data-state")).toBe("uploading");
    await row(page, 1).getByTestId("file-cancel").click();
    await at(page, "confirm-go").click();
    await row(page, 1).getByText("You cancelled this transfer.").waitFor();
  });
});

describe("an image", () => {
  it("keeps its height while it arrives, and whatever its thumbnail holds", async () => {
    const page = await open(FILES);
    const height = () => row(page, 4).evaluate((element) => element.getBoundingClientRect().height);
    const before = await height();
    await sample(page, (app) => app.files.move("devices", 4, { state: "downloading", bytesPerSecond: 1e6 }));
    await row(page, 4).getByTestId("file-pause").waitFor();
    expect(await height()).toBe(before);
    await row(page, 4)
      .getByTestId("thumbnail")
      .evaluate((image: HTMLImageElement) => {
        image.src = Object.assign(document.createElement("canvas"), { width: 10, height: 900 }).toDataURL();
        return image.decode();
      });
    expect(await height()).toBe(before);
  });

  it("opens in a viewer that the keyboard operates", async () => {
    const page = await open(FILES);
    await viewLast(page);
    await page.keyboard.press("Control+s");
    await at(page, "viewer").getByTestId("file-show").waitFor();
    for (const [key, name] of [
      ["ArrowRight", "IMG_2041.jpg"],
      ["ArrowLeft", "Screenshot.png"],
      ["ArrowLeft", "Panorama.jpg"],
    ] as const) {
      await page.keyboard.press(key);
      await expect.poll(() => viewed(page), { interval: 10 }).toBe(name);
    }
    // An image is downloaded once the arrows rest on it.
    await at(page, "viewer").getByTestId("file-pause").waitFor();
    expect(await at(page, "viewer-image").count()).toBe(0);
    await page.keyboard.press("Escape");
    await at(page, "viewer").waitFor({ state: "detached" });
    expect(await focused(page)).toBe("file-open");
  });

  itFull("is downloaded when it is opened, and replaces its thumbnail then", async () => {
    const page = await open(FILES);
    // The list renders only the rows near those in view.
    await row(page, 5).hover();
    await page.mouse.wheel(0, -4_000);
    await row(page, 1).getByTestId("file-open").click();
    await at(page, "viewer").getByTestId("file-pause").waitFor();
    await sample(page, (app) => app.files.move("devices", 1, { state: "done", isKept: true, isReadable: true }));
    await at(page, "viewer-image").waitFor();
  });
});

describe("a group's files", () => {
  it("are found by name", async () => {
    const page = await open(FILES);
    await search("rental")(page);
    await at(page, "search-hit").click();
    await page.locator('[data-position="3"].found').waitFor();
  });
});

describe("the settings", () => {
  it("set the limit of automatic downloads", async () => {
    const page = await open(FILES);
    await at(page, "settings").click();
    await at(page, "auto-fetch").selectOption({ label: "Never" });
    await expect.poll(() => sample(page, (app) => app.view.settings.autoFetchBytes)).toBe(0);
  });
});
