// Replies, reactions, edits, timers, and the history for a new device.

import type { Page } from "playwright-core";
import type { TransferView } from "../src/bindings";
import { at, play, sample } from "./fixture";
import { addComputer, after, open, press, type Scene } from "./scene";

const CHAT = "?scene=chat";

/** Chooses from the menu of the newest message. */
const choose = (item: string) => async (page: Page) => {
  await at(page, "message-text").last().click({ button: "right" });
  await at(page, item).click();
};
const until = (testid: string) => (page: Page) => at(page, testid).first().waitFor();
const showEmoji = after(press("insert-emoji"), until("emoji"));

const transfer: TransferView = {
  state: "downloading",
  wait: null,
  failure: null,
  doneBytes: 1_200_000,
  totalBytes: 3_000_000,
  bytesPerSecond: null,
  isKept: false,
  isReadable: false,
  saved: [],
  savingTo: null,
};

const request = after(
  addComputer,
  until("spoken-code"),
  (page) => play(page, "request", "chat", "Tablet"),
  until("history-all"),
);

export const conversationScenes: Record<string, Scene> = {
  chat: {
    address: CHAT,
    gate: "all",
    go: choose("menu-reply"),
    reopen: (page) => at(page, "delivery-state").last().hover(),
  },
  "chat-german": { address: `${CHAT}&lang=de`, go: choose("menu-edit") },
  "chat-rtl": {
    address: `${CHAT}&lang=pseudo-rtl`,
    go: choose("menu-reply"),
    reopen: (page) => at(page, "reaction").first().hover(),
  },
  "chat-editing": { address: CHAT, go: choose("menu-edit") },
  "chat-reacting": { address: CHAT, go: choose("menu-react") },
  "chat-emoji": { address: CHAT, gate: "light", go: showEmoji },
  "chat-emoji-german": { address: `${CHAT}&lang=de`, go: showEmoji },
  "chat-details": { address: CHAT, go: choose("menu-details") },
  "chat-delete": { address: CHAT, go: choose("menu-delete-everywhere") },
  "chat-timer": { address: CHAT, go: open("timer") },
  "chat-timer-german": { address: `${CHAT}&lang=de`, go: open("timer") },
  "chat-clear": { address: CHAT, go: open("show-members", "clear-history") },
  "chat-rename-device": {
    address: CHAT,
    go: after(
      press("show-members"),
      (page) => page.locator('[data-member="me"] button').first().click(),
      press("rename-device"),
    ),
  },
  "chat-history-choice": { address: CHAT, go: request },
  "chat-history-arriving": {
    address: CHAT,
    go: (page) =>
      play(page, "change", "chat", { historyTransfer: { own: false, name: "Anna", messages: 12_480, transfer } }),
  },
  "chat-history-refused": {
    address: CHAT,
    go: after(
      request,
      (page) => sample(page, (app) => void (app.historyError = { code: "storage", args: { kind: "full" } })),
      press("history-all", "accept"),
      until("history-refused"),
    ),
  },
};
