// What a check or the passing of time does to the stored messages of a group. Pure.
//
// Messages are given oldest first. A message that is dropped passes its gap on to the next one.

import type { KeptMessage } from "../history";
import { type Check, type Checked, MISSING_QUOTE } from "./feed";

export interface Revised {
  /** Deleted or expired. */
  gone: KeptMessage[];
  /** Out of date. They leave a gap, so they are fetched again when they are looked at. */
  stale: KeptMessage[];
  written: KeptMessage[];
}

export function heldOf(messages: readonly KeptMessage[]): Check["held"] {
  return messages.map(({ position, details }, index) => [
    position - (messages[index - 1]?.position ?? 0),
    details?.tag ?? 0,
  ]);
}

/** Messages after `from` are in the tail, which is newer than the check. */
export function afterCheck(messages: readonly KeptMessage[], { differing, gaps }: Checked, from: number): Revised {
  let position = 0;
  const tags = new Map(differing.map(([step, tag]) => [(position += step), tag]));
  position = 0;
  const afterGap = new Set(gaps.map((step) => (position += step)));
  return revise(messages, (message) => {
    if (message.position > from) return message;
    const tag = tags.get(message.position);
    if (tag === null) return "gone";
    if (tag !== undefined && tag !== (message.details?.tag ?? 0)) return "stale";
    return afterGap.has(message.position) ? { ...message, afterGap: true } : message;
  });
}

export function afterExpiry(messages: readonly KeptMessage[], nowMs: number): Revised {
  return revise(messages, (message) => unexpired(message, nowMs) ?? "gone");
}

/** The message without an expired quote; null if it has expired itself. */
export function unexpired(message: KeptMessage, nowMs: number): KeptMessage | null {
  const { details } = message;
  if (details === undefined) return message;
  if ((details.expiresAt ?? Infinity) <= nowMs) return null;
  return (details.quote?.expiresAt ?? Infinity) <= nowMs
    ? { ...message, details: { ...details, quote: MISSING_QUOTE } }
    : message;
}

/** When the first of the messages or their quotes expires after `afterMs`; Infinity if none does. */
export function nextExpiry(messages: readonly KeptMessage[], afterMs = -1): number {
  const times = messages.flatMap(({ details }) => [
    details?.expiresAt ?? Infinity,
    details?.quote?.expiresAt ?? Infinity,
  ]);
  return times.reduce((first, time) => (time > afterMs ? Math.min(first, time) : first), Infinity);
}

function revise(
  messages: readonly KeptMessage[],
  judge: (message: KeptMessage) => KeptMessage | "gone" | "stale",
): Revised {
  const revised: Revised = { gone: [], stale: [], written: [] };
  let isGap = false;
  for (const message of messages) {
    const result = judge(message);
    if (typeof result === "string") {
      revised[result].push(message);
      isGap ||= message.afterGap || result === "stale";
      continue;
    }
    if (isGap || result !== message) revised.written.push({ ...result, afterGap: result.afterGap || isGap });
    isGap = false;
  }
  return revised;
}
