// Sample lists beside the messages: who came and went, delivery issues, what a search finds.

import type { GroupView } from "../bindings/GroupView";
import type { HistoryEntry } from "../bindings/HistoryEntry";
import type { HistoryKind } from "../bindings/HistoryKind";
import type { IssueAction } from "../bindings/IssueAction";
import type { IssueView } from "../bindings/IssueView";
import type { MessageView } from "../bindings/MessageView";
import type { SearchHit } from "../bindings/SearchHit";
import { plainText } from "../content";
import { isFileMessage } from "../files/offer";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const SNIPPET_SIGNS = 120;

export interface Page<Item> {
  items: Item[];
  next: number | null;
}

/** The part of a list after `before`, which is the number of items to pass over. */
export function pageOf<Item>(all: Item[], before: unknown, limit: unknown): Page<Item> {
  const from = typeof before === "number" ? before : 0;
  const to = from + Number(limit);
  return { items: all.slice(from, to), next: to < all.length ? to : null };
}

/** "me" stands for this device. */
export function historyEntry(kind: HistoryKind, who: string, by: string, atMs: number): HistoryEntry {
  return { atMs, version: 12, kind, who, whoIsMe: who === "me", by, byIsMe: by === "me", otherName: null, number: null, isWarning: false };
}

export function sampleHistory(group: GroupView, nowMs: number): HistoryEntry[] {
  const made = (kind: HistoryKind, who: string, by: string, daysAgo: number): HistoryEntry => historyEntry(kind, who, by, nowMs - daysAgo * DAY_MS);
  if (group.id === "chat") {
    return [{ ...made("timerSet", "Anna", "", 0.008), number: 7 * 86_400 }, { ...made("historyReceived", "Anna", "", 0.04), number: 1 }, made("joined", "me", "Anna", 0.041)];
  }
  // A group that was started in this window, or is still alone, has no past.
  if (group.status === "new" || group.id.startsWith("group-")) return [made("created", "", "me", 0.5)];
  const others = group.members.map(({ name }) => name);
  const [first = "Pixel 9", second = "Desktop"] = others;
  const over: HistoryEntry[] = group.statusReason === "removed" ? [made("removed", "me", first, 0.1)] : group.statusReason === "destroyed" ? [made("destroyed", "", first, 0.1)] : [];
  return [
    ...over,
    made("removed", "Old phone", "me", 1),
    made("left", "Tablet", "", 2),
    { ...made("keyIgnored", first, "", 3), isWarning: true },
    { ...made("nameIgnored", second, "", 3), otherName: first, isWarning: true },
    made("keyChanged", first, "", 5),
    { ...made("renamed", second, "", 9), otherName: "Workstation" },
    ...others.map((name, index) => made("added", name, index % 2 === 0 ? "me" : first, 20 + index)),
    made("added", "Old phone", "", 60),
    made("created", "", "me", 61),
  ];
}

const issues: [string, IssueAction, string | null][] = [
  ["deviceCopied", "dismiss", null],
  ["sendFailed.tooLarge", "copyText", "The whole manual of the washing machine, typed off by hand …"],
  ["sendFailed.expired", "retry", "Are you coming to the allotment on Sunday?"],
  ["heldForUpgrade", "update", null],
  ["junk", "dismiss", null],
  ["storeRepaired", "dismiss", null],
  ["storeRestored", "dismiss", null],
  ["storeReset", "dismiss", null],
  ["awayTooLong", "dismiss", null],
  ["handlerGaveUp", "dismiss", null],
  ["idReused", "dismiss", null],
  ["sendFailed.malformed", "retry", "مرحبا، هل وصلت الرسالة؟"],
  ["noRoomForFiles.sent", "dismiss", "Wedding.mkv (2.3 GiB)"],
  ["noRoomForFiles.received", "dismiss", "Holiday 2026/ (4.1 GiB)"],
  ["ofTheFuture", "dismiss", null],
];

export function sampleIssues(group: GroupView, nowMs: number): IssueView[] {
  const args: Record<string, IssueView["args"]> = {
    awayTooLong: { missingFrom: nowMs - 64 * DAY_MS, missingUntil: nowMs - 33 * DAY_MS },
    heldForUpgrade: { count: 3, version: 2 },
    junk: { count: 6_325 },
  };
  return issues.map(([code, action, text], index) => ({
    group: group.id,
    groupName: group.name,
    id: index + 1,
    code,
    args: args[code] ?? {},
    atMs: nowMs - (index + 1) * 7 * HOUR_MS,
    messageId: text === null ? null : `state-${index + 3}`,
    position: text === null ? null : 4,
    text,
    action,
  }));
}

/** One issue of each kind that is about a member. */
export function sampleMemberIssues(group: GroupView, nowMs: number): IssueView[] {
  const kinds: [string, IssueView["args"]][] = [
    ["memberSilent", { since: nowMs - 40 * DAY_MS, count: 9_991 }],
    ["memberClock", { days: 70, direction: "behind", count: 0 }],
    ["memberMissed", { count: 1 }],
    ["memberHeld", { count: 0, reporter: group.members[1]?.id ?? "" }],
    ["memberOutdated", { count: 0 }],
  ];
  return kinds.map(([code, args], index) => ({
    group: group.id,
    groupName: group.name,
    id: index + 1,
    code,
    args: { ...args, member: group.members[index]?.id ?? "" },
    atMs: nowMs,
    messageId: null,
    position: null,
    text: null,
    action: "dismiss",
  }));
}

/** Plain substrings, as the real search finds them too; case doesn't count. */
export function sampleSearch(text: string, groups: GroupView[], messages: Map<string, MessageView[]>): SearchHit[] {
  const wanted = text.normalize("NFC").toLowerCase();
  return groups
    .flatMap((group) => (messages.get(group.id) ?? []).flatMap((row) => hitOf(group, row, wanted)))
    .sort((one, other) => other.atMs - one.atMs);
}

function hitOf(group: GroupView, row: MessageView, wanted: string): SearchHit[] {
  const text = plainText(row) ?? "";
  const at = text.toLowerCase().indexOf(wanted);
  if (at === -1) return [];
  const from = Math.max(0, at - 30);
  const snippet = text.slice(from, from + SNIPPET_SIGNS);
  return [{
    group: group.id,
    groupName: group.name,
    position: row.position,
    authorName: row.authorName,
    own: row.own,
    snippet,
    ...(row.passedOnBy !== null && { passedOnBy: row.passedOnBy }),
    matches: [{ start: at - from, end: at - from + wanted.length }],
    atMs: row.storedAtMs,
    files: isFileMessage(row) ? row : null,
  }];
}
