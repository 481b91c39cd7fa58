// What the list shows: the messages, and between them what happened to the group. Pure.

import type { HistoryEntry, HistoryKind, MessageView, RelayChangeView } from "../bindings";
import { plainText } from "../content";
import { isFileMessage, thumbnailSize } from "../files/offer";
import { ALBUM_PX, type AlbumLine } from "./albums";
import type { Row } from "./rows";

export type ChatEvent = HistoryEntry | RelayChangeView;

export interface EventRow {
  entry: ChatEvent;
  /** A moment of the day that begins here, or null. */
  dayMs: number | null;
}

export type Item = { id: string } & (Row | AlbumLine | EventRow);

/** The other kinds are in the membership history only. */
const SHOWN_KINDS: readonly HistoryKind[] = [
  "joined",
  "added",
  "removed",
  "left",
  "renamed",
  "timerSet",
  "historySent",
  "historyReceived",
  "historyFailed",
  "destroyed",
];

/** The entries of a page of the membership history that the conversation shows, oldest first. */
export function chatEvents(newestFirst: readonly HistoryEntry[], clearedAtMs: number): HistoryEntry[] {
  // The members that this device finds when it joins are listed as added at that moment.
  const joins = newestFirst.filter(({ kind }) => kind === "joined").map(({ atMs }) => atMs);
  return newestFirst
    .filter(({ kind, atMs }) => atMs > clearedAtMs && SHOWN_KINDS.includes(kind))
    .filter(({ kind, atMs }) => kind !== "added" || !joins.includes(atMs))
    .reverse();
}

/** Adds the changes of relays. Each follows the events of the same moment, which may have caused it. */
export function withRelayChanges(
  events: readonly HistoryEntry[],
  newestFirst: readonly RelayChangeView[],
  clearedAtMs: number,
): ChatEvent[] {
  const changes = newestFirst.filter(({ atMs }) => atMs > clearedAtMs).reverse();
  return [...events, ...changes].sort((one, other) => one.atMs - other.atMs);
}

/**
 * Puts each event before the first message that was stored after it. Events beyond an end at which
 * messages aren't loaded are left out, because their place isn't known yet.
 */
export function interleave(
  rows: readonly Row[],
  events: readonly ChatEvent[],
  { more, newer }: { more: boolean; newer: boolean },
  dayOf: (ms: number) => number,
): Item[] {
  const items: Item[] = [];
  let next = 0;
  let day: number | null = null;
  const addEventsBefore = (untilMs: number, isShown: boolean): boolean => {
    const count = items.length;
    for (let entry = events[next]; entry !== undefined && entry.atMs < untilMs; entry = events[(next += 1)]) {
      if (!isShown) continue;
      const opensDay: boolean = day === null || dayOf(entry.atMs) > day;
      if (opensDay) day = dayOf(entry.atMs);
      items.push({ id: `event-${next}`, entry, dayMs: opensDay ? entry.atMs : null });
    }
    return items.length > count;
  };
  for (const [index, row] of rows.entries()) {
    const followsEvent = addEventsBefore(row.message.storedAtMs, index > 0 || !more);
    const dayMs: number | null = row.dayMs === null || dayOf(row.dayMs) === day ? null : row.dayMs;
    if (dayMs !== null) day = dayOf(dayMs);
    items.push({ ...row, id: row.message.id, dayMs, isFirstOfRun: row.isFirstOfRun || followsEvent });
  }
  addEventsBefore(Number.POSITIVE_INFINITY, !newer);
  return items;
}

/** The height in pixels to assume for an item until it is drawn. */
export function guessHeight(item: Item): number {
  const day = item.dayMs === null ? 0 : 56;
  if ("photos" in item) return day + ALBUM_PX / item.columns + (item.isFirstOfRun ? 44 : 0);
  return day + ("entry" in item ? 36 : messageHeight(item.message) + (item.isFirstOfRun ? 24 : 0));
}

function messageHeight(message: MessageView): number {
  const text = isFileMessage(message) ? message.caption : (plainText(message) ?? "");
  const files = !isFileMessage(message)
    ? 0
    : message.thumbnail === null
      ? 96
      : 56 + thumbnailSize(message.thumbnail).height;
  const lines = Math.min(24, Math.ceil(text.length / 60) + text.split("\n", 24).length - 1);
  return 22 + files + lines * 24 + (message.replyTo === null ? 0 : 56) + (message.reactions.length > 0 ? 24 : 0);
}

/** The row of `rows` that is nearest to one that has gone from `before`, the next if there is one. */
export function survivor(before: readonly Item[], gone: string, rows: readonly Item[]): string | null {
  const [at, ids] = [before.findLastIndex(({ id }) => id === gone), new Set(rows.map(({ id }) => id))];
  const nearest = at < 0 ? [] : [...before.slice(at + 1), ...before.slice(0, at).reverse()];
  return nearest.find(({ id }) => ids.has(id))?.id ?? null;
}
