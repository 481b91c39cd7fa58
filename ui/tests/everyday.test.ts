// Small things that are met every day: keyboard layouts, room for messages, the first steps and the clipboard.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, DEFAULT_SIZE, openGroup, play, sample, settled, useWindows } from "./fixture";
import { addComputer, LINK, press } from "./scene";
import { ALBUM, attach, photoMenu, tray } from "./scenes_files";

const open = useWindows();

/** src-tauri/src/window_frame.rs. */
const SMALLEST_SIZE = { width: 360, height: 480 };

function pressWithCtrl(page: Page, key: string, code: string): Promise<void> {
  return page.locator("body").dispatchEvent("keydown", { key, code, ctrlKey: true, bubbles: true, cancelable: true });
}

/** Whether a click in its middle would hit it, without scrolling. */
async function isInSight(page: Page, testid: string): Promise<boolean> {
  await settled(page);
  return at(page, testid).evaluate((element) => {
    const { x, width, y, height, bottom } = element.getBoundingClientRect();
    return bottom <= innerHeight && element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });
}

describe("a conversation", () => {
  it("takes shortcuts in a Russian layout, Lock included", async () => {
    const page = await open();
    await pressWithCtrl(page, "а", "KeyF");
    await at(page, "search-page").waitFor();
    await pressWithCtrl(page, "д", "KeyL");
    await expect.poll(() => sample(page, (app) => app.view.screen)).toBe("keychain");
  });

  it("gives a short message one line, so that at least twelve fit the window", async () => {
    const page = await open("", DEFAULT_SIZE);
    await at(page, "messages").waitFor();
    await play(page, "receive", "devices", "On my way", 20);
    await at(page, "composer").fill("Until then");
    await page.keyboard.press("Enter");
    await at(page, "messages").getByText("Until then").waitFor();
    await settled(page);
    const heights = await at(page, "messages").evaluate((list) => {
      const boxes = [...list.querySelectorAll("article")].map((message) => message.getBoundingClientRect());
      return boxes.filter(({ top }) => top >= list.getBoundingClientRect().top).map(({ height }) => height);
    });
    expect(heights.length).toBeGreaterThanOrEqual(12);
    expect(Math.max(...heights)).toBeLessThan(44);
  });

  it("states a size in the unit of the list of groups", async () => {
    const page = await open(`${ALBUM}1`);
    const size = (text: string) => /[\d.]+\s[kKMG]i?B/.exec(text)?.[0].replace(/\s/, " ");
    const shown = [at(page, "file-card").last(), page.locator('[data-group="devices"]')];
    expect((await Promise.all(shown.map((one) => one.innerText()))).map(size)).toEqual(["2.9 MiB", "2.9 MiB"]);
  });

  it("stops asking for a hello when a phone's file has come, also while another page is open", async () => {
    const page = await open();
    await addComputer(page);
    await at(page, "show-link").click();
    await at(page, "qr-code").locator("svg").waitFor();
    await play(page, "request", "devices", "Tablet");
    await sample(page, (app) =>
      app.call("accept_request", { group: "devices", request: "request-0", history: "none" }),
    );
    await at(page, "paired").waitFor();
    await openGroup(page, "empty");
    await play(page, "change", "devices", { unreadFromPhones: 1, firstUnreadFromPhones: 40 });
    await openGroup(page, "devices");
    await at(page, "messages").waitFor();
    expect(await at(page, "paired").count()).toBe(0);
  });

  it("puts a dropped link behind the draft", async () => {
    const page = await open();
    await at(page, "composer").fill("Look:");
    await sample(page, (app) => ((app.files.droppedLink = "https://example.org/"), app.emit("file-drag", "dropped")));
    await expect.poll(() => at(page, "composer").inputValue()).toBe("Look: https://example.org/");
  });
});

describe("attachments", () => {
  it("answer the message that the composer was answering, once", async () => {
    const page = await open(`${ALBUM}2`);
    await photoMenu("IMG_2.jpg", "reply")(page);
    for (let send = 0; send < 2; send += 1) {
      await attach(page);
      expect(await at(page, "attach-reply").count()).toBe(1 - send);
      await at(page, "attach-send").click();
      await at(page, "attachments").waitFor({ state: "detached" });
    }
    expect(await sample(page, (app) => app.files.sends.map((send) => send["replyTo"] ?? null))).toEqual([3, null]);
  });

  it("from another program join those that wait, however quickly they follow", async () => {
    const page = await open();
    await tray("sendFile")(page);
    await at(page, "caption").fill("All of them");
    await sample(page, (app) => {
      for (const id of [1, 2]) app.set({ destination: { id, place: "sendFile", group: "family", invitation: null } });
    });
    await expect.poll(() => at(page, "attachment").count()).toBe(6);
    expect(await at(page, "caption").inputValue()).toBe("All of them");
  });

  it("keep their location in the group where that was chosen, and in no other", async () => {
    const page = await open();
    await attach(page);
    await at(page, "keep-location").check();
    await at(page, "attach-send").click();
    await at(page, "attachments").waitFor({ state: "detached" });
    for (const [group, isKept] of [
      ["empty", false],
      ["devices", true],
    ] as const) {
      await openGroup(page, group);
      await attach(page);
      expect(await at(page, "keep-location").isChecked()).toBe(isKept);
      await at(page, "attach-cancel").click();
    }
  });
});

describe("a new group", () => {
  it.each([DEFAULT_SIZE, SMALLEST_SIZE])("is started without scrolling in a window of %j", async (size) => {
    for (const address of ["?scene=first", "?scene=first&lang=de", ""]) {
      const page = await open(address, size);
      if (address === "") await press("add-group")(page);
      expect([address, await isInSight(page, "start-group")]).toEqual([address, true]);
      await press("relay-elsewhere", "have-token")(page);
      await at(page, "relay-address").focus();
      const inSight = [await isInSight(page, "start-group"), await isInSight(page, "relay-address")];
      expect([address, ...inSight]).toEqual([address, true, true]);
    }
  });

  it("shows why it can't be started above the button, not behind it", async () => {
    const page = await open("?scene=first", SMALLEST_SIZE);
    await play(page, "refuse", "start_group", "relay-port-in-use", { port: 7700 });
    await at(page, "start-group").click();
    await at(page, "error").waitFor();
    await settled(page);
    const [error, button] = await Promise.all([at(page, "error").boundingBox(), at(page, "start-group").boundingBox()]);
    expect((error?.y ?? NaN) + (error?.height ?? NaN)).toBeLessThanOrEqual(button?.y ?? NaN);
    expect([await isInSight(page, "error"), await isInSight(page, "start-group")]).toEqual([true, true]);
  });

  it("on a server's relay adds a computer first, which starts no relay here", async () => {
    const page = await open("?scene=first");
    await at(page, "relay-elsewhere").check();
    await at(page, "relay-address").fill(LINK.split("\n")[0] ?? "");
    await at(page, "start-group").click();
    await page.locator('[data-testid="tab-computer"][aria-selected="true"]').waitFor();
    expect(await sample(page, (app) => app.view.relay.state)).toBe("off");
  });
});

describe("the clipboard's settings", () => {
  const stored = (page: Page) => sample(page, (app) => app.call("clipboard_settings", {}));

  it("take a group and a shortcut, and keep the old one if the system refuses", async () => {
    const page = await open();
    await at(page, "settings").click();
    await at(page, "clipboard-group").selectOption("family");
    await expect.poll(() => at(page, "clipboard-group").inputValue()).toBe("family");
    await at(page, "clipboard-shortcut").click();
    // Neither the window's own shortcut nor Escape's way back gets these keys.
    for (const keys of ["Control+f", "Escape", "Enter", "Control+Alt+c"]) await page.keyboard.press(keys);
    await at(page, "clipboard-shortcut").getByText("Ctrl+Alt+C", { exact: true }).waitFor();
    expect(await stored(page)).toEqual({ group: "family", shortcut: "Control+Alt+KeyC", to: [] });
    await play(page, "refuse", "set_clipboard_settings", "clipboard-unavailable");
    for (const keys of ["Enter", "Control+Alt+x"]) await page.keyboard.press(keys);
    await at(page, "settings-clipboard").getByTestId("error").waitFor();
    expect(await at(page, "clipboard-shortcut").innerText()).toBe("Ctrl+Alt+C");
    await play(page, "refuse", "set_clipboard_settings", null);
    await at(page, "clipboard-shortcut-remove").click();
    await expect.poll(() => stored(page)).toEqual({ group: "family", shortcut: null, to: [] });
  });

  it("are off for every device, and are turned on and off for one", async () => {
    const page = await open();
    await at(page, "settings").click();
    const family = at(page, "settings-clipboard").locator("details", { hasText: "Family" });
    await family.locator("summary").click();
    expect(await page.locator('[data-testid="clipboard-sender"][aria-checked="true"]').count()).toBe(0);
    const phone = family.getByRole("switch", { name: "Moto g84" });
    for (const clipboardSenders of [[{ member: "me", phone: "Moto g84" }], []]) {
      await phone.click();
      await expect.poll(() => sample(page, (app) => app.group("family"))).toMatchObject({ clipboardSenders });
      await settled(page);
      expect(await phone.isVisible()).toBe(true);
    }
  });
});
