// The Files panel: a grid of photos, lists of files and links, and their filter.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, DEFAULT_SIZE, play, sample, settled, useWindows } from "./fixture";
import { press } from "./scene";
import { LIBRARY, openLibrary } from "./scenes_files";
import { itFull } from "./tier";

const open = useWindows();

/** The sample has `count` photos, followed by 13 other messages. */
async function openPanel(count = 30, look = {}): Promise<Page> {
  const page = await open(`${LIBRARY}${count}`, look);
  await openLibrary(page);
  return page;
}

const plain = (text: string | null): string => (text ?? "").replace(/[\u2066-\u2069]/g, "");
const tile = (page: Page, name: string) => page.locator(`[data-testid="files-photo"][data-name="${name}"]`);
const row = (page: Page, text: string) => at(page, "files-row").filter({ hasText: text });
const photos = (page: Page) => at(page, "files-photo").evaluateAll((all) => all.map((one) => one.dataset["name"]));
const files = (page: Page) => at(page, "files-row").getByTestId("file-name").allTextContents();
const focused = (page: Page) =>
  page.evaluate(() => {
    const { name, testid } = (document.activeElement as HTMLElement).dataset;
    return name ?? testid;
  });

describe("the filter", () => {
  it("finds a file by its name without case or accents, in whichever tab it is", async () => {
    const page = await openPanel();
    await page.keyboard.type("MULLER miet");
    await expect.poll(() => files(page)).toEqual(["Mietvertrag Müller.pdf"]);
    await at(page, "files-name").fill("budget");
    await expect.poll(() => row(page, "Budget.ods").innerText()).toContain("and 11 more");
    await at(page, "files-name").fill("recipe sunday");
    await expect.poll(() => at(page, "files-url").allTextContents()).toEqual([expect.stringContaining("plum-cake")]);
    await at(page, "files-name").fill("<b>nothing");
    await at(page, "files-clear").click();
    await expect.poll(() => at(page, "files-row").count()).toBe(4);
    expect(await focused(page)).toBe("files-name");
  });

  it("credits a passed-on photo to its phone, and not to that phone's computer", async () => {
    const page = await openPanel(6);
    const devices = await at(page, "files-device").locator("option").allTextContents();
    expect(devices).toEqual(["All devices", "Desktop", "This device", "Fairphone", "Moto"]);
    await at(page, "files-device").selectOption({ label: "Desktop" });
    await expect.poll(() => photos(page)).toEqual(["Panorama.jpg", "Garden.jpg", "IMG_6.jpg", "IMG_3.jpg"]);
    await at(page, "files-device").selectOption({ label: "Moto" });
    await expect.poll(() => photos(page)).toEqual(["Birthday.mp4", "IMG_5.jpg", "IMG_2.jpg"]);
    await tile(page, "IMG_5.jpg").click();
    const title = async () => plain(await at(page, "viewer").locator("h2").textContent());
    await expect.poll(title).toMatch(/^Moto via Desktop · Passed on by Desktop · .* · 2 of 3$/);
    await page.keyboard.press("ArrowRight");
    await at(page, "viewer").getByAltText("IMG_2.jpg").waitFor();
    await page.keyboard.press("Escape");
    await at(page, "tab-files").click();
    expect(plain(await at(page, "files-facts").textContent())).toMatch(/^Moto · /);
  });
});

describe("the grid", () => {
  it("draws few of 5,000 photos, and is walked by keys alone", async () => {
    const page = await openPanel(5000, DEFAULT_SIZE);
    const steps = async (key: string, name: string) => {
      await page.keyboard.press(key);
      await expect.poll(() => focused(page)).toBe(name);
    };
    await steps("ArrowDown", "Panorama.jpg");
    await steps("ArrowRight", "Birthday.mp4");
    await steps("End", "IMG_1.jpg");
    await tile(page, "IMG_1.jpg").locator("img").waitFor();
    expect(await at(page, "files-photo").count()).toBeLessThan(100);
    await page.keyboard.press("Enter");
    await at(page, "viewer-image").waitFor();
    await steps("Escape", "IMG_1.jpg");
    await steps("Shift+Tab", "tab-photos");
    await steps("Tab", "IMG_1.jpg");
    await page.keyboard.press("Shift+F10");
    await at(page, "menu-show-message").waitFor();
    await steps("Escape", "IMG_1.jpg");
    await page.keyboard.type("img_4999");
    await expect.poll(() => photos(page)).toEqual(["IMG_4999.jpg"]);
    await steps("Escape", "files-name");
    await steps("Escape", "composer");
  });

  it("loses a deleted photo, and keeps its place and the focus", async () => {
    const page = await openPanel(300);
    await at(page, "files-list").evaluate((list) => (list.scrollTop = 1500));
    await settled(page);
    const [name = "", next = ""] = (await photos(page)).slice(16);
    await tile(page, name).focus();
    const top = async () => (await at(page, "files-month").last().boundingBox())?.y;
    const before = await top();
    // These are all photos of the newest rows.
    for (const position of [310, 311, 312, 313]) await play(page, "erase", "devices", position);
    await expect.poll(() => at(page, "tab-photos").innerText()).toContain("300");
    expect(await top()).toBe(before);
    await play(page, "erase", "devices", Number(/\d+/.exec(name)));
    await tile(page, name).waitFor({ state: "detached" });
    await expect.poll(() => focused(page)).toBe(next);
  });

  itFull("marks what isn't here, what is gone and what has no thumbnail", async () => {
    const page = await openPanel();
    await tile(page, "Panorama.jpg").locator('[data-sign="download"]').waitFor();
    await tile(page, "Garden.jpg").locator('[data-sign="failed"]').waitFor();
    await tile(page, "Birthday.mp4").getByTestId("video-mark").waitFor();
    expect(await tile(page, "IMG_7001.HEIC").innerText()).toContain("HEIC");
    expect(await tile(page, "IMG_30.jpg").locator("[data-sign]").count()).toBe(0);
  });
});

describe("the lists", () => {
  it("name what a click does, follow deletions, and lead to the message", async () => {
    const page = await openPanel();
    await at(page, "tab-files").click();
    const labels = () => at(page, "files-action").allTextContents();
    await expect.poll(labels).toEqual(["Open", "Details", "Download", "Show in folder", "Download", "Details", "Open"]);
    await row(page, "Holiday 2026").getByTestId("files-open").click();
    await page.locator('[data-testid="files-row"][data-state="downloading"]', { hasText: "Holiday" }).waitFor();
    await play(page, "erase", "devices", 39);
    await row(page, "Ticket.pdf").waitFor({ state: "detached" });
    await row(page, "Old backup.zip").getByTestId("files-open").click();
    await page.locator('[data-position="33"].found').waitFor();
  });

  it("open and copy a link, and lose it when its message is edited", async () => {
    const page = await openPanel();
    await at(page, "tab-links").click();
    await row(page, "www.example.net").getByTestId("files-open").click();
    await expect.poll(() => sample(page, (app) => app.opened)).toEqual(["https://www.example.net/timetable"]);
    await row(page, "/tickets").getByTestId("files-menu").click();
    await at(page, "menu-copy-link").click();
    await expect.poll(() => sample(page, (app) => app.copied)).toEqual(["https://example.org/tickets"]);
    await play(page, "update", "devices", 35, { kind: "text", text: "No trains" });
    await expect.poll(() => at(page, "files-row").count()).toBe(2);
  });

  itFull("remove a copy only after a warning, and report a failure in the panel", async () => {
    const page = await openPanel(30, DEFAULT_SIZE);
    await at(page, "tab-files").click();
    await play(page, "refuse", "show_in_folder", "file-manager-unavailable");
    await row(page, "Tax return").getByText("Show in folder").click();
    await at(page, "files-panel").getByTestId("error").waitFor();
    await row(page, "Mietvertrag").getByTestId("files-menu").click();
    await at(page, "menu-file-remove").click();
    expect(await at(page, "confirm").innerText()).toMatch(/may be the last copy.*Mietvertrag/s);
    await at(page, "confirm-go").click();
    await row(page, "Mietvertrag").getByText("Download").waitFor();
  });
});

describe("the options", () => {
  it("are one click away, and give the focus back", async () => {
    const page = await openPanel();
    await press("files-options", "fetch-all")(page);
    await page.locator('[data-testid="fetch-all"][aria-checked="true"]').waitFor();
    await at(page, "panel-back").click();
    await expect.poll(() => focused(page)).toBe("files-options");
  });
});
