// Files: in the conversation, before they are sent, in the viewer, in their panel and in the settings.

import type { Page } from "playwright-core";
import { at, play, sample } from "./fixture";
import { after, dialog, group, press, type Scene, search } from "./scene";

const FILES = "?scene=files";

export const shown = (testid: string) => (page: Page) => at(page, testid).first().waitFor();
export const attach = after(press("attach", "menu-attach-files"), shown("attachment-size"));
export const viewLast = after((page) => at(page, "file-open").last().click(), shown("viewer-image"));

/** Chooses an item of the tray's menu. */
export const tray = (place: "sendClipboard" | "sendFile") => (page: Page) =>
  page.evaluate((wanted) => {
    const { sampleApp } = globalThis as unknown as { sampleApp: { set(change: object): void } };
    sampleApp.set({ destination: { id: Date.now(), place: wanted, group: "family", invitation: null } });
  }, place);

export const LIBRARY = "?scene=library&size=";

/** Opens the Files panel, and waits until it has read its index. */
export const openLibrary = after(press("show-files"), (page) => page.locator('[data-complete="true"]').waitFor());
const listed = (tab: string) => after(openLibrary, press(tab), shown("files-row"));

export const ALBUM = "?scene=album&size=";

/** Chooses an item in the context menu of a photo in an album. */
export const photoMenu = (name: string, item: string) => async (page: Page) => {
  await page.locator(`[data-name="${name}"]`).click({ button: "right" });
  await at(page, `menu-${item}`).click();
};
const sharp = (page: Page) => page.locator('[data-sharp="true"]').first().waitFor();
const selecting = after(photoMenu("IMG_5.jpg", "select"), (page) => at(page, "select-message").last().click());
const savedTo = (reason: string | null) => (page: Page) => {
  const trouble = reason === null ? null : ({ code: "file-not-saved", args: {}, reason } as const);
  return play(page, "change", "devices", { autoSave: { folder: "/home/anna/Pictures/Phone", waiting: 0, trouble } });
};

export const freeSpace = after(press("settings", "free-space", "confirm-go"), shown("remaining-copies"), (page) =>
  at(page, "remaining-copies").scrollIntoViewIfNeeded(),
);
/** Opens the dialog that removes the member whose files the group has. */
export const removeAuthor = after(
  press("show-members"),
  (page) => at(page, "member").nth(1).locator("button").click(),
  press("remove-member"),
  shown("confirm"),
);

const everyHint = after(group("family"), attach, press("attach-more-folder"), shown("attachment-skipped"));

export const fileScenes: Record<string, Scene> = {
  files: { address: FILES, tall: 1_500 },
  "files-every-state": { address: FILES, tall: 3_800, gate: "all", go: group("states") },
  "files-every-state-german": { address: `${FILES}&lang=de`, tall: 4_000, go: group("states") },
  "files-right-to-left": { address: `${FILES}&lang=pseudo-rtl`, go: after(group("states"), press("show-files")) },
  "files-drop": {
    address: FILES,
    go: after((page) => sample(page, (app) => app.emit("file-drag", "entered")), shown("drop-overlay")),
  },
  "files-attach-menu": {
    address: FILES,
    isVariant: true,
    reopen: after((page) => page.keyboard.press("Escape"), press("attach"), shown("context-menu")),
  },
  "files-preview": { address: FILES, gate: "light", go: everyHint },
  "files-preview-german": { address: `${FILES}&lang=de`, go: everyHint },
  "files-preview-refused": {
    address: FILES,
    go: async (page) => {
      await play(page, "refuse", "check_files", "file-refused", { kind: "relayTooOld" });
      await sample(page, (app) => void app.files.chosen.push("Missing.odt"));
      await after(attach, shown("attachment-error"), shown("error"))(page);
    },
  },
  "files-tray-image": { address: FILES, go: after(tray("sendClipboard"), shown("attachment-size")) },
  "files-tray-text": {
    address: FILES,
    go: async (page) => {
      await sample(page, (app) => void (app.files.clipboard = "https://example.org/trains"));
      await after(tray("sendClipboard"), shown("caption"))(page);
    },
  },
  "files-viewer": { address: FILES, gate: "light", go: viewLast },
  "files-viewer-refused": {
    address: FILES,
    go: async (page) => {
      await play(page, "refuse", "view_image", "image-not-viewable");
      await at(page, "file-open").last().click();
      await shown("error")(page);
    },
  },
  "files-panel-photos": { address: `${LIBRARY}200`, gate: "all", go: after(openLibrary, shown("photo-mark")) },
  "files-panel-files": { address: `${LIBRARY}200`, gate: "light", go: listed("tab-files") },
  "files-panel-files-german": { address: `${LIBRARY}5000&lang=de`, go: listed("tab-files") },
  "files-panel-links": { address: `${LIBRARY}200`, go: listed("tab-links") },
  "files-panel-states-german": { address: `${FILES}&lang=de`, go: after(group("states"), listed("tab-files")) },
  "files-panel-nothing": {
    address: `${LIBRARY}200`,
    go: after(openLibrary, (page) => at(page, "files-name").fill("no such name"), shown("files-nothing")),
  },
  "files-panel-empty": { address: "", go: after(openLibrary, press("tab-photos"), shown("files-empty")) },
  "files-album": { address: `${ALBUM}7`, gate: "all", go: sharp },
  "files-album-right-to-left": { address: `${ALBUM}4&lang=pseudo-rtl`, go: sharp },
  "files-selection": { address: `${ALBUM}7`, gate: "light", go: selecting },
  "files-selection-german": { address: `${ALBUM}7&lang=de`, go: selecting },
  "files-forward": { address: `${ALBUM}7`, go: after(selecting, dialog(null, "selection-forward")) },
  "files-keep-copy": {
    address: `${ALBUM}2`,
    go: after(
      (page) => play(page, "update", "devices", 1, { disappearsAtMs: Date.now() + 3_600_000 }),
      shown("disappears"),
      dialog(null, "file-launch"),
    ),
  },
  "files-auto-save": {
    address: `${ALBUM}2`,
    go: after(savedTo(null), press("show-files", "files-options"), shown("auto-save-folder")),
  },
  "files-auto-save-trouble": { address: `${ALBUM}2`, go: after(savedTo("folderMissing"), shown("auto-save-trouble")) },
  "files-auto-save-offer": { address: `${ALBUM}2`, go: shown("auto-save-offer") },
  "files-keep-once-question": {
    address: `${ALBUM}2`,
    go: after(savedTo(null), (page) => play(page, "set", { keepOnceOffer: 1.4 * 2 ** 30 }), shown("keep-once-yes")),
  },
  "files-keep-once-confirm": { address: FILES, go: dialog(null, "settings", "keep-once") },
  "files-reply": { address: `${ALBUM}2`, go: after(photoMenu("IMG_2.jpg", "reply"), attach) },
  "files-clipboard": {
    address: FILES,
    go: after(
      press("settings"),
      (page) => at(page, "settings-clipboard").locator("summary").nth(1).click(),
      press("clipboard-shortcut"),
    ),
  },
  "files-search": { address: FILES, go: search("img_") },
  "files-settings": { address: FILES, tall: 2_000, isVariant: true, go: press("settings") },
  "files-free-space": { address: FILES, go: dialog(null, "settings", "free-space") },
  "files-remaining-copies": { address: FILES, go: freeSpace },
  "files-remaining-copies-german": { address: `${FILES}&lang=de`, go: freeSpace },
  "files-remove-copy": { address: FILES, go: after(freeSpace, (page) => at(page, "remove-copy").first().click()) },
  "files-remove-member": { address: FILES, go: removeAuthor },
};
