// Photos that were sent together, the viewer, and what comes from this computer's phone.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, play, sample, settled, stopClock, useWindows } from "./fixture";
import { search } from "./scene";
import { ALBUM, photoMenu } from "./scenes_files";

const open = useWindows();

const photo = (page: Page, number: number) => page.locator(`[data-name="IMG_${number}.jpg"]`);
const viewed = (page: Page) => at(page, "viewer").getByTestId("file-name").textContent();
const range = (from: number, count: number) => Array.from({ length: count }, (_, index) => from + index);

/** The number and the place of each photo that is drawn. */
function tiles(page: Page): Promise<{ number: number; x: number; y: number }[]> {
  return at(page, "album-photo").evaluateAll((all) =>
    all.map((tile) => {
      const { x, y } = tile.getBoundingClientRect();
      return { number: Number(tile.dataset["name"]?.replace(/\D/g, "")), x: Math.round(x), y: Math.round(y) };
    }),
  );
}

describe("an album", () => {
  it("is one grid in the order of its photos, with one caption and one Save all", async () => {
    const page = await open(`${ALBUM}16`, { height: 1400 });
    await photo(page, 16).waitFor();
    const drawn = await tiles(page);
    const inReadingOrder = [...drawn].sort((one, other) => one.y - other.y || one.x - other.x);
    expect(inReadingOrder.map(({ number }) => number)).toEqual(range(1, 16));
    const tops = [...new Set(drawn.map(({ y }) => y))];
    const steps = tops.slice(1).map((top, index) => top - (tops[index] ?? 0));
    expect([new Set(drawn.map(({ x }) => x)).size, tops.length]).toEqual([3, 6]);
    expect(Math.max(...steps) - Math.min(...steps)).toBeLessThanOrEqual(1);
    expect(await at(page, "album").getByTestId("message-text").allInnerTexts()).toEqual(["From the hike"]);
    await at(page, "album-save").click();
    await at(page, "album-saved").getByText("Pictures").waitFor();
    const saved = [["save", { group: "devices", positions: range(2, 16) }]];
    expect(await sample(page, (app) => app.files.calls)).toEqual(saved);
  });

  it("of 1,000 photos is saved whole, and scrolls with few elements and no photo changing its column", async () => {
    const page = await open(`${ALBUM}1000`);
    await at(page, "album-save").click();
    const saved = [["save", { group: "devices", positions: range(2, 1000) }]];
    await expect.poll(() => sample(page, (app) => app.files.calls)).toEqual(saved);
    const columns = [...new Set((await tiles(page)).map(({ x }) => x))].sort((one, other) => one - other);
    while ((await photo(page, 1).count()) === 0) {
      await at(page, "messages").evaluate((list) => list.scrollBy(0, -2500));
      await settled(page);
      const drawn = await tiles(page);
      expect(drawn.map(({ number }) => number)).toEqual(range(drawn[0]?.number ?? 0, drawn.length));
      // The topmost line may lack the photos that aren't loaded yet.
      const whole = drawn.filter(({ y }) => y > (drawn[0]?.y ?? 0));
      expect(whole.filter(({ number, x }) => x !== columns[(number - 1) % 3])).toEqual([]);
      expect(await page.locator("img").count()).toBeLessThan(70);
      expect(await at(page, "messages").locator("*").count()).toBeLessThan(500);
    }
  });

  it("closes the gap of a deleted photo, and leads a search to one in a line's middle", async () => {
    const page = await open(`${ALBUM}60`);
    await photoMenu("IMG_59.jpg", "delete")(page);
    await at(page, "confirm-go").click();
    await expect.poll(async () => (await tiles(page)).slice(-2).map(({ number }) => number)).toEqual([58, 60]);
    await search("IMG_14.jpg")(page);
    await at(page, "search-hit").click();
    await page.locator(".found:focus").locator(photo(page, 14)).waitFor();
  });
});

describe("an image in the list", () => {
  it("is sharp once it is downloaded, at the screen's resolution", async () => {
    const page = await open("?scene=files", { zoom: 2, width: 2000, height: 2800 });
    const image = page.locator('[data-position="1"]').getByTestId("thumbnail");
    await page.locator('[data-position="4"] [data-sharp="true"]').waitFor();
    expect(await image.getAttribute("data-sharp")).toBe("false");
    await sample(page, (app) => app.files.move("devices", 1, { state: "done", isKept: true, isReadable: true }));
    const density = () => image.evaluate((shown: HTMLImageElement) => shown.naturalWidth / shown.clientWidth);
    await expect.poll(density).toBeGreaterThanOrEqual(2);
  });
});

describe("the viewer", () => {
  it("goes through all of a group's images, loaded or not, and closes with its image", async () => {
    const page = await open(`${ALBUM}400`);
    await photo(page, 400).click();
    const title = async () => (await at(page, "viewer").locator("h2").innerText()).replace(/[\u2068\u2069]/g, "");
    await expect.poll(title).toMatch(/^Fairphone · .* · 400 of 400$/);
    expect(await at(page, "viewer-next").getAttribute("aria-disabled")).toBe("true");
    await page.evaluate(() => {
      for (let press = 0; press < 410; press += 1) dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft" }));
    });
    await expect.poll(() => viewed(page)).toBe("IMG_1.jpg");
    await play(page, "erase", "devices", 3);
    await expect.poll(title).toMatch(/ 1 of 399$/);
    await at(page, "viewer-next").click();
    await expect.poll(() => viewed(page)).toBe("IMG_3.jpg");
    await play(page, "erase", "devices", 4);
    await at(page, "viewer").waitFor({ state: "detached" });
  });

  it("downloads nothing that the arrows only pass", async () => {
    const page = await open(`${ALBUM}3`);
    await sample(page, (app) => app.files.move("devices", 3, { state: "offered", isKept: false, isReadable: false }));
    await photo(page, 1).click();
    await at(page, "viewer-image").waitFor();
    await stopClock(page);
    for (const name of ["IMG_2.jpg", "IMG_3.jpg"]) {
      await page.keyboard.press("ArrowRight");
      await expect.poll(() => page.clock.runFor(10).then(() => viewed(page))).toBe(name);
    }
    await page.clock.runFor(5000);
    expect(await sample(page, (app) => app.rows("devices")[2])).toMatchObject({
      transfer: { state: "offered" },
    });
  });
});

describe("a message from this computer's phone", () => {
  it("stands on the others' side with the phone's name, in a quote and a search hit too", async () => {
    const page = await open(`${ALBUM}2`);
    const ticket = page.locator('[data-position="1"]');
    expect(await ticket.getByTestId("author").innerText()).toBe("Fairphone");
    await ticket.getByTestId("file-save").waitFor();
    await photoMenu("IMG_2.jpg", "reply")(page);
    await at(page, "composer").fill("Lovely");
    await page.keyboard.press("Enter");
    await at(page, "quote").getByText("Fairphone").waitFor();
    const left = async (position: number) =>
      (await page.locator(`[data-position="${position}"] article`).boundingBox())?.x ?? NaN;
    expect(await left(1)).toBeLessThan(await left(4));
    expect(await ticket.getAttribute("data-own")).toBe("false");
    await search("Ticket")(page);
    await at(page, "search-hit").getByText("Fairphone").first().waitFor();
  });

  it("is unread until it is seen", async () => {
    const page = await open(`${ALBUM}2`);
    await openGroup(page, "empty");
    await play(page, "change", "devices", { unreadFromPhones: 2, firstUnreadFromPhones: 2 });
    const badge = page.locator('[data-group="devices"] .unread [aria-hidden]');
    expect(await badge.innerText()).toBe("2");
    await openGroup(page, "devices");
    await page.locator('[data-position="3"]').getByTestId("new-messages").waitFor();
    await badge.waitFor({ state: "detached" });
  });
});
