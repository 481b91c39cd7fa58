// The feed's bodies for replies, reactions, edits, deletions and timers. They mirror
// protocol/src/link/feed/conversation.rs and are described in docs/wire/phone.md. Pure.

import { type Device, readAddressees, readDevices } from "../addressing/feed";
import { elements, isObject, isText, numberOrNull, textOr } from "../json";

export interface Conversation {
  /** Changes whenever a stored message may be out of date. */
  revision: number;
  /** The lifetime of new messages in seconds, if they disappear. */
  timer: number | null;
  /** The members whose version ignores edits, deletions and timers. */
  outdated: string[];
  lines: MemberLine[];
  /** What this phone can address. Absent if an older page stored it. */
  devices?: Device[];
}

export interface MemberLine {
  at: number;
  kind: string;
  who: string;
  /** Who added or removed the member, or its earlier name. */
  other: string;
  seconds: number | null;
}

export interface Details {
  /** A digest of everything about the message that can change. */
  tag: number;
  quote: Quote | null;
  edited: boolean;
  reactions: Reaction[];
  /** By the computer's clock. */
  expiresAt: number | null;
  passedOnBy: string | null;
  receipts: Receipts | null;
  /** The names of its addressees. Absent if it is for everyone. */
  to?: string[];
  /** With `to`, the names of those that get a reply from this phone. */
  repliesGoTo?: string[];
}

export interface Quote {
  /** Null if the computer doesn't have the message. */
  position: number | null;
  author: string;
  text: string | null;
  expiresAt: number | null;
  passedOnBy?: string;
}

export interface Reaction {
  emoji: string;
  count: number;
  /** The first few. */
  names: string[];
  /** The computer and its phones share one reaction. */
  own: boolean;
}

export interface Receipts {
  delivered: number;
  read: number;
}

export const NO_DETAILS: Details = {
  tag: 0,
  quote: null,
  edited: false,
  reactions: [],
  expiresAt: null,
  passedOnBy: null,
  receipts: null,
};
export const MISSING_QUOTE: Quote = { position: null, author: "", text: null, expiresAt: null };

/** A request that changes a message. */
export type Change = { group: string; position: number } & (
  | { type: "react"; emoji: string | null }
  | { type: "edit"; text: string }
  | { type: "delete" }
  | { type: "deleteForEveryone" }
);

export interface Check {
  type: "check";
  group: string;
  /** Null asks for a new tail. */
  revision: number | null;
  /** Each position is the difference to the one before. */
  held: [step: number, tag: number][];
}

export type ConversationRequest = Change | Check | { type: "reply"; group: string; position: number; text: string };

export interface Declined {
  type: "declined";
  group: string;
  request: string;
  code: string;
}

/** Positions are differences, as in the check. A tag of null means that the message is gone. */
export interface Checked {
  type: "checked";
  group: string;
  revision: number;
  differing: [step: number, tag: number | null][];
  gaps: number[];
}

export function isChange(body: Record<string, unknown> | null): body is Change & Record<string, unknown> {
  return ["react", "edit", "delete", "deleteForEveryone"].some((type) => type === body?.["type"]);
}

export function readAnswer({
  type,
  group,
  request,
  code,
  revision,
  differing,
  gaps,
}: Record<string, unknown>): Declined | Checked | null {
  if (!isText(group)) return null;
  if (type === "declined") return { type, group, request: textOr(request, ""), code: textOr(code, "") };
  if (type !== "checked") return null;
  const pairs = elements(differing).map(elements);
  return {
    type,
    group,
    revision: count(revision),
    differing: pairs.map(([step, tag]) => [count(step), numberOrNull(tag)]),
    gaps: elements(gaps).map(count),
  };
}

export function readConversation(value: unknown): Conversation | null {
  if (!isObject(value)) return null;
  const { revision, timer, outdated, lines, devices } = value;
  return {
    revision: count(revision),
    timer: numberOrNull(timer),
    outdated: elements(outdated).filter(isText),
    lines: elements(lines).filter(isObject).map(readLine),
    ...(devices !== undefined && { devices: readDevices(devices) }),
  };
}

/** The entry of `all` for the message at `position`. */
export function readDetails(all: unknown, position: number): Details | null {
  const found = elements(all)
    .filter(isObject)
    .find((one) => one["position"] === position);
  if (found === undefined) return null;
  const { tag, quote, edited, reactions, expiresAt, passedOnBy, receipts } = found;
  return {
    tag: count(tag),
    quote: isObject(quote) ? readQuote(quote) : null,
    edited: edited === true,
    reactions: elements(reactions).filter(isObject).map(readReaction),
    expiresAt: moment(expiresAt),
    passedOnBy: textOr(passedOnBy, null),
    receipts: isObject(receipts) ? { delivered: count(receipts["delivered"]), read: count(receipts["read"]) } : null,
    ...readAddressees(found),
  };
}

function readLine({ at, kind, who, other, seconds }: Record<string, unknown>): MemberLine {
  return {
    at: moment(at) ?? 0,
    kind: textOr(kind, ""),
    who: textOr(who, ""),
    other: textOr(other, ""),
    seconds: numberOrNull(seconds),
  };
}

function readQuote({ position, author, text, expiresAt, passedOnBy }: Record<string, unknown>): Quote {
  return {
    position: numberOrNull(position),
    author: textOr(author, ""),
    text: textOr(text, null),
    expiresAt: moment(expiresAt),
    ...(isText(passedOnBy) && { passedOnBy }),
  };
}

function readReaction(fields: Record<string, unknown>): Reaction {
  return {
    emoji: textOr(fields["emoji"], ""),
    count: count(fields["count"]),
    names: elements(fields["names"]).filter(isText),
    own: fields["own"] === true,
  };
}

function count(value: unknown): number {
  return numberOrNull(value) ?? 0;
}

/** Null also for a time that a `Date` can't hold. */
function moment(value: unknown): number | null {
  const ms = numberOrNull(value);
  return ms !== null && Number.isNaN(new Date(ms).getTime()) ? null : ms;
}
