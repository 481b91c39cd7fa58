// A line of a group's membership history, in one sentence.

import type { HistoryEntry } from "./bindings/HistoryEntry";
import type { HistoryKind } from "./bindings/HistoryKind";
import { timerText } from "./conversation/timer";
import { cleanName } from "./names";
import { hasText, t } from "./text";

const kindKeys: Record<HistoryKind, string> = {
  added: "history-added",
  created: "history-created",
  destroyed: "history-destroyed",
  historyFailed: "history-passing-failed",
  historyReceived: "history-passed-from",
  historySent: "history-passed-to",
  joined: "history-joined",
  keyChanged: "history-key-changed",
  keyIgnored: "history-key-ignored",
  left: "history-left",
  nameIgnored: "history-name-ignored",
  present: "history-present",
  removed: "history-removed",
  renamed: "history-renamed",
  timerSet: "history-timer",
};

/** Which form of the sentence is meant: another device, this one, or nobody known. */
export function nameForm(name: string, isMe: boolean): string {
  if (isMe) return "me";
  return name === "" ? "none" : "other";
}

export function historySentence(entry: HistoryEntry): string {
  const who = cleanName(entry.who);
  const by = cleanName(entry.by);
  const other = cleanName(entry.otherName ?? "");
  const key = entry.kind === "timerSet" && entry.number === null ? "history-timer-off" : kindKeys[entry.kind];
  const [count, time] = [entry.number ?? 0, timerText(entry.number)];
  return t(key, { who, by, other, count, time, whom: nameForm(who, entry.whoIsMe), actor: nameForm(by, entry.byIsMe) });
}

/** What an entry means and what to do about it; null if its sentence says enough. */
export function historyAdvice(entry: HistoryEntry): string | null {
  const key = `${kindKeys[entry.kind]}.about`;
  return hasText(key) ? t(key) : null;
}
