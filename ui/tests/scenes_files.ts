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

const everyHint = after(group("family"), attach, press("attach-more-folder"), shown("attachment-skipped"));

export const fileScenes: Record<string, Scene> = {
  files: { address: FILES, tall: 1_500 },
  "files-every-state": { address: FILES, tall: 3_600, gate: "all", go: group("states") },
  "files-every-state-german": { address: `${FILES}&lang=de`, tall: 3_800, go: group("states") },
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
  "files-panel": { address: FILES, gate: "light", go: after(press("show-files"), shown("files-row")) },
  "files-panel-german": {
    address: `${FILES}&lang=de`,
    go: after(group("states"), press("show-files"), shown("files-row")),
  },
  "files-panel-empty": { address: "", go: after(press("show-files"), shown("files-empty")) },
  "files-search": { address: FILES, go: search("img_") },
  "files-settings": { address: FILES, tall: 2_000, isVariant: true, go: press("settings") },
  "files-free-space": { address: FILES, go: dialog(null, "settings", "free-space") },
};
