// Sending to some devices. No text or file may go to other devices than those on the screen.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { MessageView } from "../src/bindings";
import { at, hold, openGroup, play, sample, settled, useWindows } from "./fixture";
import { settings } from "./scene";
import { choose, dragIn, HOUSEHOLD } from "./scenes_addressing";
import { attach, openLibrary, shown, tray } from "./scenes_files";
import { itFull } from "./tier";

const open = useWindows();

/** The position of Desk's question, which is only for this computer. */
const QUESTION = 3;
const SMALLEST = { width: 360, height: 480 };

const plain = (text: string | null) => (text ?? "").replace(/[\u2068\u2069]/g, "").trim();
const expectChoice = (page: Page, names: string, chooser = "addressees") =>
  expect.poll(async () => plain(await at(page, chooser).locator(".names").textContent())).toBe(names);
const stored = (page: Page) => sample(page, (app) => app.group("devices").sendTo);
const closed = (page: Page) => at(page, "attachments").waitFor({ state: "detached" });

/** The addressees of each message that was written since the window opened. */
const written = (page: Page) =>
  sample(page, (app) =>
    app
      .rows("devices")
      .slice(8)
      .map((row: MessageView) => row.addressed?.to.join() ?? "everyone"),
  );

async function write(page: Page, text: string): Promise<void> {
  await at(page, "composer").fill(text);
  await page.keyboard.press("Enter");
}

async function menu(page: Page, position: number, item: string): Promise<void> {
  await page.locator(`li[data-position="${position}"] article`).click({ button: "right" });
  await at(page, `menu-${item}`).click();
}

async function suspendAndResume(page: Page): Promise<void> {
  await sample(page, (app) => app.emit("suspend", null));
  await expect.poll(() => page.evaluate(() => sessionStorage.length)).toBe(1);
  await page.reload();
}

async function aim(page: Page, name: string): Promise<void> {
  const box = await at(page, "drop-target")
    .filter({ has: page.getByText(name, { exact: true }) })
    .boundingBox();
  const size = page.viewportSize();
  if (box === null || size === null) throw new Error(`no target for ${name}`);
  const position = [(box.x + box.width / 2) / size.width, (box.y + box.height / 2) / size.height];
  await page.evaluate(`sampleApp.emit("drag-position", ${JSON.stringify(position)})`);
}

async function dropOn(page: Page, name: string): Promise<void> {
  await dragIn(page);
  await aim(page, name);
  await sample(page, (app) => app.emit("file-drag", "dropped"));
  await page.locator('[data-testid="caption"]:focus').waitFor();
}

describe("the chooser", () => {
  it("takes several devices by keyboard alone, and keeps them after sending and for their group", async () => {
    const page = await open(HOUSEHOLD);
    await page.locator("#composer:focus").waitFor();
    for (const key of [
      "Shift+Tab",
      "Shift+Tab",
      "Enter",
      "ArrowDown",
      "ArrowRight",
      "Space",
      "ArrowDown",
      "Space",
      "Enter",
    ])
      await page.keyboard.press(key);
    await page.keyboard.type("Hello\n");
    await expect.poll(() => written(page)).toEqual(["Attic,Desk"]);
    await openGroup(page, "family");
    await expectChoice(page, "Everyone");
    await openGroup(page, "devices");
    await page.getByRole("button", { name: /^To .?Attic.? and .?Desk.?$/ }).waitFor();
    expect(await stored(page)).toEqual(["id-attic", "id-desk"]);
    await openGroup(page, "empty");
    expect(await at(page, "addressees").count()).toBe(0);
  });

  it("applies before the app has stored it, whatever older views say", async () => {
    const page = await open(HOUSEHOLD);
    const release = await hold(page, "set_send_to");
    await choose("Attic")(page);
    await choose("Desk")(page);
    await play(page, "change", "devices", { sendTo: ["id-attic"] });
    await write(page, "Quick");
    await expect.poll(() => written(page)).toEqual(["Desk"]);
    await release();
    await expect.poll(() => stored(page)).toEqual(["id-desk"]);
  });

  itFull("explains phones and old computers, and never ends up with everyone through a box", async () => {
    const page = await open(HOUSEHOLD);
    await choose("iPhone")(page);
    expect(plain(await at(page, "addressees-note").textContent())).toBe("Phone · Desk can read along");
    await at(page, "addressees").click();
    await page.getByRole("button", { name: /^Old PC Unavailable until/, disabled: true }).click({ force: true });
    const box = page.getByRole("checkbox", { name: /iPhone/ });
    await box.click();
    expect(await box.isChecked()).toBe(true);
    await expectChoice(page, "iPhone");
  });

  it("keeps a device that has left, and the draft that was for it", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Desk")(page);
    await play(page, "change", "devices", { addressees: [] });
    await expectChoice(page, "Device that has left");
    await write(page, "Secret");
    await at(page, "error").getByText("Nobody got the message").waitFor();
    expect([await at(page, "composer").inputValue(), await written(page)]).toEqual(["Secret", []]);
    await expectChoice(page, "Device that has left");
  });

  itFull("asks again if a refused text comes back after the choice has changed", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Desk")(page);
    await play(page, "refuse", "send_message_to", "storage", { kind: "full" });
    const release = await hold(page, "send_message_to");
    await write(page, "Secret");
    await choose("Everyone")(page);
    await release();
    await expectChoice(page, "Choose devices");
  });

  itFull("holds for a long text as a file, and for the tray's clipboard and files", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Desk")(page);
    await at(page, "composer").fill("x".repeat(70_000));
    await at(page, "send-as-file").click();
    await at(page, "attach-send").click();
    await closed(page);
    await sample(page, (app) => void (app.files.clipboard = "Copied"));
    for (const place of ["sendClipboard", "sendFile"] as const) {
      await openGroup(page, "devices");
      await tray(place)(page);
      await expectChoice(page, "Everyone", "attach-to");
      await at(page, "attach-group").selectOption("devices");
      await expectChoice(page, "Desk", "attach-to");
      await at(page, "attach-send").click();
      await closed(page);
    }
    expect(await written(page)).toEqual(["Desk", "Desk", "Desk", "Desk"]);
  });

  itFull("of a preview is the same after a look at another group", async () => {
    const page = await open(HOUSEHOLD);
    await tray("sendFile")(page);
    await at(page, "attach-group").selectOption("devices");
    await choose("Desk", "attach-to")(page);
    await at(page, "attach-group").selectOption("family");
    await expectChoice(page, "Everyone", "attach-to");
    await at(page, "attach-group").selectOption("devices");
    await expectChoice(page, "Desk", "attach-to");
  });

  itFull("of a preview stays with the caption when that goes back to the composer", async () => {
    const page = await open(HOUSEHOLD);
    await attach(page);
    await choose("Desk", "attach-to")(page);
    await page.keyboard.type("Secret");
    await page.keyboard.press("Escape");
    await closed(page);
    expect(await at(page, "composer").inputValue()).toBe("Secret");
    await expectChoice(page, "Desk");
  });
});

describe("a reply to an addressed message", () => {
  it("goes to that message's devices, and then the choice is back", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Attic")(page);
    await menu(page, QUESTION, "reply");
    await expectChoice(page, "Desk");
    await expect.poll(() => stored(page)).toEqual(["id-attic", "reply:3"]);
    await write(page, "4711");
    await expect.poll(() => written(page)).toEqual(["Desk"]);
    await expectChoice(page, "Attic");
    await expect.poll(() => stored(page)).toEqual(["id-attic"]);
  });

  it.each<[string, (page: Page) => Promise<void>]>([
    ["is deleted", (page) => play(page, "erase", "devices", QUESTION)],
    ["is no longer answered", (page) => page.keyboard.press("Escape")],
  ])("waits for a choice if the message %s", async (_, end) => {
    const page = await open(HOUSEHOLD);
    await menu(page, QUESTION, "reply");
    await at(page, "composer").fill("4711");
    await end(page);
    await expectChoice(page, "Choose devices");
    await expect.poll(() => stored(page)).toEqual(["undecided"]);
    await page.keyboard.press("Enter");
    await shown("addressee-list")(page);
    for (const key of ["Enter", "ArrowDown", "ArrowDown", "Enter", "Enter"]) await page.keyboard.press(key);
    await expect
      .poll(() => sample(page, (app) => app.rows("devices").at(-1)))
      .toMatchObject({ text: "4711", addressed: { to: ["Attic"] } });
  });

  itFull("leaves nothing behind if it is cancelled without a draft", async () => {
    const page = await open(HOUSEHOLD);
    await menu(page, QUESTION, "reply");
    await page.keyboard.press("Escape");
    await write(page, "Hello");
    await expect.poll(() => written(page)).toEqual(["everyone"]);
  });

  it("is open again after a restart, or waits for a choice if its message is gone by then", async () => {
    const page = await open(`${HOUSEHOLD}:reply`);
    await shown("replying")(page);
    await at(page, "send").click();
    await expect.poll(() => written(page)).toEqual(["Desk"]);
    await expectChoice(await open(`${HOUSEHOLD}:lost-reply`), "Choose devices");
  });

  it("keeps its devices for the attachments that are left after an error", async () => {
    const page = await open(HOUSEHOLD);
    await sample(page, (app) => void (app.files.sendsMax = 1));
    await menu(page, QUESTION, "reply");
    await attach(page);
    await at(page, "attach-send").click();
    await page.locator('dialog [data-code="storage-full"]').waitFor();
    await at(page, "attach-send").click();
    await closed(page);
    expect(await written(page)).toEqual(["Desk", "Desk"]);
    await expectChoice(page, "Everyone");
  });

  itFull("holds its attachments back if the message is deleted under the preview", async () => {
    const page = await open(HOUSEHOLD);
    await menu(page, QUESTION, "reply");
    await attach(page);
    await play(page, "erase", "devices", QUESTION);
    await expectChoice(page, "Choose devices", "attach-to");
    await page.keyboard.press("Enter");
    await shown("addressee-list")(page);
    expect(await sample(page, (app) => app.files.sends)).toEqual([]);
  });

  itFull("waits for a choice if the message is deleted while its files are being picked", async () => {
    const page = await open(HOUSEHOLD);
    await menu(page, QUESTION, "reply");
    const release = await hold(page, "attach_files");
    for (const testid of ["attach", "menu-attach-files"]) await at(page, testid).click();
    await play(page, "erase", "devices", QUESTION);
    await at(page, "replying").waitFor({ state: "detached" });
    await release();
    await expectChoice(page, "Choose devices", "attach-to");
  });
});

describe("a drop on a device", () => {
  it("is sent by Enter, and leaves the composer's draft and choice alone", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Attic")(page);
    await at(page, "composer").fill("For the attic");
    for (const name of ["Desk", "Everyone"]) {
      await dropOn(page, name);
      expect(await at(page, "caption").inputValue()).toBe("");
      await at(page, "attachment-size").last().waitFor();
      await page.keyboard.press("Enter");
      await closed(page);
    }
    expect(await written(page)).toEqual(["Desk", "Desk", "everyone", "everyone"]);
    expect(await at(page, "composer").inputValue()).toBe("For the attic");
    await expectChoice(page, "Attic");
  });

  itFull("takes a link too, and a drop beside the targets goes to the composer's devices", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Attic")(page);
    await sample(page, (app) => void (app.files.droppedLink = "https://example.org/"));
    await dropOn(page, "Pixel");
    await page.keyboard.press("Enter");
    await expect.poll(() => written(page)).toEqual(["Pixel"]);
    await closed(page);
    await dragIn(page);
    await aim(page, "Everyone");
    await sample(page, (app) => {
      app.files.droppedLink = null;
      app.emit("drag-position", [0, 0]);
      app.emit("file-drag", "dropped");
    });
    await expectChoice(page, "Attic", "attach-to");
  });

  itFull("doesn't join a preview for everyone that has opened while its files were being read", async () => {
    const page = await open(HOUSEHOLD);
    const release = await hold(page, "attach_dropped");
    await dragIn(page);
    await aim(page, "Desk");
    await sample(page, (app) => app.emit("file-drag", "dropped"));
    await tray("sendFile")(page);
    await expectChoice(page, "Everyone", "attach-to");
    await release();
    await expectChoice(page, "Desk", "attach-to");
    await at(page, "attach-send").click();
    await closed(page);
    expect(await written(page)).toEqual(["Desk", "Desk"]);
  });

  itFull("keeps its device when the page is freed", async () => {
    const page = await open(HOUSEHOLD);
    await dropOn(page, "Desk");
    await suspendAndResume(page);
    await expectChoice(page, "Desk", "attach-to");
  });

  itFull.each([
    ["dozen", 13],
    ["crowd", 36],
  ])("reaches every one of a %s in the smallest window", async (scene, count) => {
    const page = await open(`${HOUSEHOLD}:${scene}`, SMALLEST);
    await dragIn(page);
    await settled(page);
    const names = await at(page, "drop-target").locator(".label").allTextContents();
    expect(names).toHaveLength(count);
    for (const name of names) {
      await aim(page, name);
      const aimed = page.locator('[data-aimed="true"]');
      expect(await aimed.locator(".label").textContent()).toBe(name);
      expect((await aimed.boundingBox())?.height).toBeGreaterThanOrEqual(24);
    }
  });
});

describe("an addressed message", () => {
  it("names its devices in the timeline, once for an album, and while it is edited or forwarded", async () => {
    const page = await open(HOUSEHOLD, { height: 1200 });
    await shown("album")(page);
    const labels = (await at(page, "addressed").allTextContents()).map(plain);
    expect(labels).toEqual(["To Pixel", "To Laptop", "To Desk and Attic", "To Laptop"]);
    await menu(page, 4, "edit");
    await expectChoice(page, "Desk and Attic");
    await menu(page, 4, "forward");
    await shown("forward-addressed")(page);
  });

  itFull("that goes while its edit waits in a freed page leaves a draft that waits for a choice", async () => {
    const page = await open(HOUSEHOLD);
    await choose("Desk")(page);
    await write(page, "The code is 4711");
    await page.locator('li[data-position="9"]').waitFor();
    await page.keyboard.press("ArrowUp");
    await shown("editing")(page);
    await at(page, "composer").fill("The code is 4712");
    // The sample app forgets new messages with its page.
    await suspendAndResume(page);
    await expectChoice(page, "Choose devices");
    expect(await at(page, "composer").inputValue()).toBe("The code is 4712");
  });

  itFull("for this computer's phone doesn't read as if nobody had joined", async () => {
    const page = await open(HOUSEHOLD, { height: 1200 });
    await menu(page, 2, "details");
    expect(await at(page, "message-detail").innerText()).toContain("only for this computer or its phones");
    expect(await page.locator('li[data-position="2"] [data-testid="delivery-state"]').count()).toBe(0);
  });
});

itFull("the clipboard's devices are stored with their group, and dropped with it", async () => {
  const page = await open(HOUSEHOLD);
  const saved = () => sample(page, (app) => app.call("clipboard_settings", {}));
  await sample(page, (app) => app.set({ groups: app.view.groups.slice(0, 1) }));
  await settings()(page);
  await choose("Desk", "clipboard-to")(page);
  await expect.poll(saved).toEqual({ group: "devices", shortcut: null, to: ["id-desk"] });
  await at(page, "clipboard-group").selectOption("");
  await expect.poll(saved).toEqual({ group: null, shortcut: null, to: [] });
  await expectChoice(page, "Everyone", "clipboard-to");
});

itFull("the clipboard's devices don't read as everyone once their group is deleted", async () => {
  const page = await open(HOUSEHOLD);
  await sample(page, (app) =>
    app.call("set_clipboard_settings", { group: "deleted", shortcut: null, to: ["id-sold"] }),
  );
  await sample(page, (app) => app.set({ groups: app.view.groups.slice(0, 1) }));
  await settings()(page);
  await expectChoice(page, "Device that has left", "clipboard-to");
});

itFull("the Files panel names the addressees of a link and of a photo", async () => {
  const page = await open(HOUSEHOLD);
  await openLibrary(page);
  const label = async () => plain(await at(page, "files-photo").first().getAttribute("aria-label"));
  await expect.poll(label).toContain(" · To Laptop · ");
  await at(page, "tab-links").click();
  await expect
    .poll(async () => plain(await at(page, "files-facts").textContent()))
    .toMatch(/^This device · To Pixel · /);
});
