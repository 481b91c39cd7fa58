// Sending to some devices: the chooser, the drop targets, the labels and the clipboard's setting.

import type { Page } from "playwright-core";
import { at, sample } from "./fixture";
import { after, press, type Scene, settings } from "./scene";
import { attach, shown, tray } from "./scenes_files";

export const HOUSEHOLD = "?scene=household";

/** Chooses one device in the chooser with this test id. */
export const choose =
  (name: string, chooser = "addressees") =>
  async (page: Page) => {
    await at(page, chooser).click();
    await at(page, "addressee-list")
      .getByRole("button", { name: new RegExp(`^${name}`) })
      .click();
  };

export const dragIn = after((page) => sample(page, (app) => app.emit("file-drag", "entered")), shown("drop-overlay"));

const openList = after((page) => page.keyboard.press("Escape"), press("addressees"), shown("addressee-list"));

export const addressingScenes: Record<string, Scene> = {
  "to-phone": { address: HOUSEHOLD, tall: 1_000, go: choose("iPhone") },
  "to-list": { address: `${HOUSEHOLD}:gone`, gate: "light", reopen: openList },
  "to-list-german": { address: `${HOUSEHOLD}:dozen&lang=de`, reopen: openList },
  "to-reply": { address: `${HOUSEHOLD}:reply`, go: shown("replying") },
  "to-undecided-german": { address: `${HOUSEHOLD}:lost-reply&lang=de` },
  "to-drop": { address: HOUSEHOLD, go: dragIn },
  "to-drop-dozen-german": { address: `${HOUSEHOLD}:dozen&lang=de`, go: dragIn },
  "to-preview": { address: HOUSEHOLD, go: after(choose("Desk"), attach) },
  "to-preview-from-tray": {
    address: `${HOUSEHOLD}&lang=pseudo-rtl`,
    go: after(tray("sendFile"), shown("attachment-size")),
  },
  "to-clipboard": {
    address: HOUSEHOLD,
    go: after(
      settings(),
      async (page) => void (await at(page, "clipboard-group").selectOption("devices")),
      choose("Pixel", "clipboard-to"),
    ),
  },
};
