// Receipts, replies, reactions, edits, deletions, timers and the history for a new device.

import type { Locator, Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, play, sample, useWindows } from "./fixture";
import { addComputer } from "./scene";
import { itFull } from "./tier";

const open = useWindows();
const CHAT = "?scene=chat";

const message = (page: Page, position: number): Locator => page.locator(`[data-position="${position}"]`);
const words = async (part: Locator): Promise<string> => (await part.innerText()).replace(/[\u2068\u2069]/g, "");
const focused = (page: Page) =>
  page.evaluate(() => document.activeElement?.getAttribute("data-position") ?? document.activeElement?.id);
const shownTips = (page: Page): Promise<string[]> =>
  at(page, "tip").evaluateAll((tips) =>
    tips.filter((tip) => tip.clientWidth > 1).map((tip) => tip.textContent.replace(/[\u2068\u2069]/g, "")),
  );

async function choose(page: Page, position: number, item: string): Promise<void> {
  await message(page, position).locator("time").click({ button: "right" });
  await at(page, item).click();
}

describe("the delivery mark", () => {
  it("has its words on hover and on focus, and names who sends no receipts", async () => {
    const page = await open(CHAT);
    await at(page, "delivery-state").first().waitFor();
    expect(await shownTips(page)).toEqual([]);
    await at(page, "delivery-state").last().hover();
    expect(await shownTips(page)).toEqual(["Delivered to 2 of 3"]);
    await page.mouse.move(0, 0);
    await page.keyboard.press("Control+ArrowUp");
    for (const key of ["ArrowUp", "ArrowUp", "ArrowUp", "Tab"]) await page.keyboard.press(key);
    expect(await shownTips(page)).toEqual(["Delivered to 2 of 3 · Read by 1 of 3"]);
    await page.keyboard.press("Enter");
    expect(await words(at(page, "recipients"))).toMatch(/^Jonas\s+On relay\s+小伟\s+Delivered[^]+Anna\s+Read/);
    expect(await words(at(page, "no-receipts"))).toContain("from Jonas:");
  });
});

describe("the arrow keys", () => {
  it.each([
    ["ArrowDown", 1],
    ["ArrowUp", -1],
  ])("%s goes on from what is in sight, and never scrolls back", async (key, step) => {
    const page = await open();
    await openGroup(page, "many");
    const list = at(page, "messages");
    const place = () => list.evaluate((one) => one.scrollTop);
    await message(page, 10_000).waitFor();
    await list.evaluate((one) => one.scrollBy(0, -600));
    await at(page, "jump-to-end").waitFor();
    // A drawn message that is out of sight, with another hidden one between it and the view.
    await list.evaluate((one, step) => {
      const view = one.getBoundingClientRect();
      const rows = [...one.querySelectorAll<HTMLElement>("[data-message-id]")];
      const above = rows.filter((row) => row.getBoundingClientRect().bottom < view.top);
      const below = rows.filter((row) => row.getBoundingClientRect().top > view.bottom);
      (step === 1 ? above.at(-2) : below.at(1))?.focus({ preventScroll: true });
    }, step);
    const [before, from] = [await place(), Number(await focused(page))];
    await page.keyboard.press(key);
    expect((Number(await focused(page)) - from) * step).toBeGreaterThan(1);
    expect(((await place()) - before) * step).toBeGreaterThanOrEqual(0);
  });
});

describe("a passed-on message", () => {
  it("is marked above the composer, in a quote and as a search hit", async () => {
    const page = await open(CHAT);
    await choose(page, 1, "menu-reply");
    expect(await words(at(page, "replying"))).toContain("Passed on by Anna");
    await page.keyboard.type("Is it booked for two nights?");
    await page.keyboard.press("Enter");
    expect(await words(message(page, 6).getByTestId("quote"))).toContain("Passed on by Anna");
    expect(await words(message(page, 3))).not.toContain("Passed on");
    await page.keyboard.press("Control+f");
    await at(page, "search-field").fill("hut is booked");
    expect(await words(at(page, "search-hit"))).toContain("Passed on by Anna");
  });
});

describe("a reply", () => {
  it("leads to its original, however far back that is", async () => {
    const page = await open();
    await play(page, "update", "many", 10_000, {
      replyTo: { kind: "message", position: 700, id: "", own: false, authorName: "", excerpt: "" },
    });
    await openGroup(page, "many");
    await at(page, "quote").click();
    await message(page, 700).and(page.locator(".found")).waitFor();
    await expect.poll(() => focused(page)).toBe("700");
    await page.locator(".found").waitFor({ state: "detached" });
    expect((await message(page, 700).boundingBox())?.y).toSatisfy((y: number) => y > 60 && y < 400);
  });

  it("keeps nothing of an original that is deleted", async () => {
    const page = await open(CHAT);
    await play(page, "receive", "chat", "The password is hunter2");
    await choose(page, 6, "menu-reply");
    await page.keyboard.type("Delete that");
    await page.keyboard.press("Enter");
    await message(page, 7).getByText("hunter2").waitFor();
    await choose(page, 6, "menu-reply");
    await choose(page, 6, "menu-details");
    await play(page, "erase", "chat", 6);
    await message(page, 7).getByText("Original message not available").waitFor();
    await expect.poll(() => page.content()).not.toContain("hunter2");
    expect(await page.locator("dialog").count()).toBe(0);
  });

  itFull("stays a reply when it is refused", async () => {
    const page = await open(CHAT);
    await play(page, "refuse", "send_message", "storage", { kind: "full" });
    await choose(page, 3, "menu-reply");
    await page.keyboard.type("Fine");
    await page.keyboard.press("Enter");
    await at(page, "error").waitFor();
    expect([await at(page, "composer").inputValue(), await words(at(page, "replying"))]).toEqual([
      "Fine",
      expect.stringContaining("Reply to Anna"),
    ]);
  });
});

describe("an edit", () => {
  it("begins with the arrow key, names who keeps the text, and leaves the draft alone", async () => {
    const page = await open(CHAT);
    await message(page, 5).waitFor();
    await page.keyboard.press("ArrowUp");
    expect(await words(at(page, "keepers"))).toMatch(/^Jonas may need an update/);
    await page.keyboard.press("Escape");
    await page.keyboard.type("A draft");
    await choose(page, 5, "menu-edit");
    await page.keyboard.type(" <b>And tea.</b>");
    await page.keyboard.press("Enter");
    await message(page, 5).getByText("I’ll bring the map. <b>And tea.</b>").waitFor();
    expect(await message(page, 5).getByTestId("edited").count()).toBe(1);
    expect(await at(page, "composer").inputValue()).toBe("A draft");
  });
});

describe("a message that disappears", () => {
  it("leaves what was typed into its edit", async () => {
    const page = await open(CHAT);
    await choose(page, 5, "menu-edit");
    await at(page, "composer").fill("Typed with care");
    await play(page, "erase", "chat", 5);
    await expect.poll(() => page.content()).not.toContain("bring the map");
    await play(page, "refuse", "edit_message", "message-unknown");
    await page.keyboard.press("Enter");
    await at(page, "error").waitFor();
    expect(await at(page, "composer").inputValue()).toBe("Typed with care");
  });

  it("leaves the list where it was read", async () => {
    const page = await open();
    await openGroup(page, "many");
    await message(page, 10_000).hover();
    await page.mouse.wheel(0, -4_000);
    await message(page, 10_000).waitFor({ state: "detached" });
    const drawn = await page
      .locator("[data-position]")
      .evaluateAll((rows) => rows.map((row) => Number(row.dataset["position"])));
    const last = Math.max(...drawn);
    for (const position of drawn.filter((one) => one < last)) await play(page, "erase", "many", position);
    await expect
      .poll(() => message(page, last).boundingBox())
      .toSatisfy((box: { y: number } | null) => box !== null && box.y < 200);
    expect(await message(page, 10_000).count()).toBe(0);
  });

  it("is gone after unlocking, and isn't spoken outside its group", async () => {
    const page = await open(CHAT);
    await message(page, 5).waitFor();
    await play(page, "receive", "chat", "hunter2");
    await message(page, 6).waitFor();
    await at(page, "settings").click();
    expect((await page.locator("[aria-live]").allTextContents()).join()).not.toContain("hunter2");
    await page.keyboard.press("Escape");
    await message(page, 6).waitFor();
    await sample(page, (app) => app.set({ screen: "starting" }));
    await message(page, 6).waitFor({ state: "detached" });
    await sample(page, (app) => void app.messages.set("chat", app.rows("chat").slice(0, 5)));
    await sample(page, (app) => app.set({ screen: "ready" }));
    await message(page, 5).waitFor();
    await message(page, 6).waitFor({ state: "detached" });
  });
});

describe("a reaction", () => {
  it("is toggled on its chip, and replaced from the picker", async () => {
    const page = await open(CHAT);
    const own = () =>
      page
        .locator('[data-testid="reaction"][aria-pressed="true"]')
        .evaluateAll((chips) => chips.map((chip) => chip.dataset["emoji"]));
    await at(page, "reaction").first().click();
    await expect.poll(own).toEqual([]);
    await at(page, "reaction").last().click();
    await expect.poll(own).toEqual(["🎉"]);
    expect(await shownTips(page)).toEqual(["Jonas and Laptop"]);
    await at(page, "react").click();
    await at(page, "more-reactions").click();
    await at(page, "emoji").first().waitFor();
    await page.keyboard.type("rocket");
    await page.keyboard.press("Enter");
    await expect.poll(own).toEqual(["🚀"]);
    expect(await focused(page)).toBe("3");
  });
});

describe("the emoji picker", () => {
  it("is loaded on demand, searches in German, and inserts at the cursor", async () => {
    const page = await open(`${CHAT}&lang=de`);
    const lists = () =>
      page.evaluate(
        () => performance.getEntriesByType("resource").filter(({ name }) => name.includes("/data-")).length,
      );
    await at(page, "composer").fill("Gut !");
    await page.keyboard.press("ArrowLeft");
    expect(await lists()).toBe(0);
    await at(page, "insert-emoji").click();
    await at(page, "emoji-tone").click();
    await at(page, "emoji-search").fill("daumen hoch");
    await at(page, "emoji").first().click();
    await page.keyboard.type("!");
    expect([await at(page, "composer").inputValue(), await lists()]).toEqual(["Gut 👍🏻!!", 1]);
  });
});

describe("a group", () => {
  it("gets a timer, says so, and is cleared after a question", async () => {
    const page = await open(CHAT);
    await at(page, "timer").click();
    expect(await words(at(page, "keepers"))).toContain("Jonas");
    await at(page, "timer-30").check();
    await at(page, "save-timer").click();
    await at(page, "timer").getByText("30 seconds").waitFor();
    await expect
      .poll(() => words(at(page, "event").last()))
      .toBe("This device set disappearing messages to 30 seconds");
    await at(page, "show-members").click();
    await at(page, "clear-history").click();
    await at(page, "confirm-go").click();
    await at(page, "empty-group").waitFor();
    await expect.poll(() => at(page, "event").count()).toBe(0);
  });

  itFull("passes its history on only as chosen, and says when that fails", async () => {
    const page = await open(CHAT);
    await sample(page, (app) => (app.historyError = { code: "storage", args: { kind: "full" } }));
    await addComputer(page);
    await at(page, "spoken-code").waitFor();
    await play(page, "request", "chat", "Tablet");
    expect(await at(page, "history-none").isChecked()).toBe(true);
    await at(page, "history-month").check();
    await at(page, "accept").click();
    expect(await words(at(page, "history-refused"))).toContain("Tablet is in the group, but gets no earlier messages");
    expect(await sample(page, (app) => app.histories)).toEqual(["month"]);
  });
});

describe("the settings", () => {
  it("rename this device unless the name is taken, and choose its receipts", async () => {
    const page = await open(CHAT);
    await at(page, "settings").click();
    await at(page, "receipts").selectOption("read");
    await at(page, "rename-device").click();
    await at(page, "device-name").fill("Anna");
    await page.keyboard.press("Enter");
    await page.locator('[data-code="name-taken"]').waitFor();
    await at(page, "device-name").fill("Study");
    await page.keyboard.press("Enter");
    await expect
      .poll(() => sample(page, ({ view }) => [view.deviceName, view.settings.receipts]))
      .toEqual(["Study", "read"]);
  });
});
