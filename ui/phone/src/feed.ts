// What a desktop and this phone say to each other inside the link, as JSON (protocol::link::feed
// has the same). Pure. Whatever has another shape is no body; types and fields that are not
// known are passed over; nothing here is believed to be harmless.

import { type Checked, type Conversation, type ConversationRequest, type Declined, type Details, readAnswer, readConversation, readDetails } from "./conversation/feed";
import { type FileRequest, type Files, readFiles } from "./files/feed";
import { elements, isObject, isText, numberOrNull, textOr } from "./json";
import { readObject } from "./link/payload";
import { type NotificationRequest, type NotificationStatus, type PushTested, readOutcome, readStatus } from "./notifications/feed";

export type GroupTrouble = "notConnected" | "needsYou" | "ended" | "other";

export interface Group {
  id: string;
  name: string;
  members: number;
  unread: number;
  last: number | null;
  trouble: GroupTrouble | null;
}

export interface Groups {
  desktop: string;
  phone: string;
  language: string;
  groups: Group[];
  /** The mailboxes of this phone's earlier pairings, in hex. */
  earlierMailboxes?: string[];
  /** Messages from before this time are this phone's if they have its name. */
  namedUntil?: number;
}

export type DeliveryState = "kept" | "waiting" | "sending" | "onRelay" | "failed" | "other";

export interface Delivery {
  state: DeliveryState;
  onRelay: number;
  total: number;
  reason: string | null;
}

export interface Message {
  position: number;
  id: string;
  author: string;
  own: boolean;
  /** The phone that it was written on. */
  via: string | null;
  /** Null for something that the desktop doesn't know. */
  text: string | null;
  at: number;
  delivery: Delivery | null;
  /** The text is only its beginning: the whole of it is on the desktop. */
  cut?: true;
  /** The files that it offers. Its text then lists their names. */
  files?: Files;
  /** Absent for a plain message. */
  details?: Details;
}

/** A part of a message that was cut. Offsets count UTF-8 bytes. */
export interface TextPart {
  type: "textPart";
  group: string;
  position: number;
  tag: number;
  offset: number;
  /** Null if the message is gone. */
  text: string | null;
  /** Null after the last part. */
  next: number | null;
}

/** An answer that the open tabs get, and that is never stored. */
export type Transient = TextPart | PushTested;

export type FromDesktop =
  | ({ type: "groups" } & Groups)
  | { type: "tail"; group: string; from: number | null; messages: Message[]; conversation?: Conversation }
  | { type: "changed"; group: string; messages: Message[] }
  | { type: "page"; group: string; request: string; messages: Message[]; more: boolean }
  | { type: "refused"; message: string; code: string }
  | { type: "thumbnail"; group: string; transfer: string; jpeg: string }
  | Declined
  | Checked
  | NotificationStatus
  | Transient;

export type FromPhone =
  | { type: "text"; group: string; text: string }
  | { type: "history"; group: string; before: number }
  | { type: "read"; group: string; position: number }
  | { type: "wholeText"; group: string; position: number; offset: number }
  | NotificationRequest
  | FileRequest
  | ConversationRequest;

/** The collapse key of a body that is sent as a state; null for any other. */
export function collapseKey(body: FromPhone): string | null {
  if (body.type === "push") return body.type;
  return body.type === "read" || body.type === "check" || body.type === "seen" ? `${body.type}:${body.group}` : null;
}

export function isTransient(body: FromDesktop | null): body is Transient {
  return body?.type === "textPart" || body?.type === "pushTested";
}

/** Null where this is no body, or one of a type that is not known. */
export function readBody(body: Uint8Array): FromDesktop | null {
  const fields = readObject(body);
  if (fields === null) return null;
  const { type, group, messages, transfer, jpeg } = fields;
  if (type === "groups") return readGroups(fields);
  if (type === "notifications") return readStatus(fields);
  if (type === "pushTested") return { type, outcome: readOutcome(fields["outcome"]) };
  if (type === "textPart") return readTextPart(fields);
  if (type === "refused") return isText(fields["message"]) ? { type, message: fields["message"], code: String(fields["code"]) } : null;
  if (type === "thumbnail") return isText(group) && isText(transfer) && isText(jpeg) ? { type, group, transfer, jpeg } : null;
  if (!isText(group) || !Array.isArray(messages)) return readAnswer(fields);
  const read = messages.flatMap((one: unknown) => readMessage(one, fields) ?? []).sort((one, other) => one.position - other.position);
  const conversation = readConversation(fields["conversation"]);
  if (type === "tail") return { type, group, from: numberOrNull(fields["from"]), messages: read, ...(conversation === null ? {} : { conversation }) };
  if (type === "changed") return { type, group, messages: read };
  if (type === "page" && isText(fields["request"])) return { type, group, request: fields["request"], messages: read, more: fields["more"] === true };
  return null;
}

function readGroups(fields: Record<string, unknown>): FromDesktop | null {
  const { desktop, phone, language, groups } = fields;
  if (!Array.isArray(groups)) return null;
  const read = groups.flatMap((one: unknown): Group[] => {
    if (!isObject(one) || !isText(one["id"]) || !isText(one["name"])) return [];
    const { id, name, members, unread, last, trouble } = one;
    const known = (["notConnected", "needsYou", "ended"] as const).find((word) => word === trouble);
    return [{ id, name, members: numberOrNull(members) ?? 0, unread: numberOrNull(unread) ?? 0, last: numberOrNull(last), trouble: isText(trouble) ? (known ?? "other") : null }];
  });
  return { type: "groups", desktop: textOr(desktop, ""), phone: textOr(phone, ""), language: textOr(language, "en"), groups: read, ...readIdentity(fields) };
}

function readIdentity(fields: Record<string, unknown>): Pick<Groups, "earlierMailboxes" | "namedUntil"> {
  const earlierMailboxes = elements(fields["earlierMailboxes"])
    .filter(isText)
    .filter((mailbox) => /^[0-9a-f]{32}$/.test(mailbox));
  const namedUntil = numberOrNull(fields["namedUntil"]);
  return { ...(earlierMailboxes.length === 0 ? {} : { earlierMailboxes }), ...(namedUntil === null ? {} : { namedUntil }) };
}

function readTextPart(fields: Record<string, unknown>): TextPart | null {
  const { group, tag, text, next } = fields;
  const [position, offset] = [numberOrNull(fields["position"]), numberOrNull(fields["offset"])];
  if (!isText(group) || position === null || offset === null) return null;
  return { type: "textPart", group, position, tag: numberOrNull(tag) ?? 0, offset, text: textOr(text, null), next: numberOrNull(next) };
}

function readMessage(value: unknown, body: Record<string, unknown>): Message | null {
  if (!isObject(value)) return null;
  const { position, id, author, own, via, text, at, delivery } = value;
  const place = numberOrNull(position);
  if (place === null || !isText(id)) return null;
  const [files, details] = [readFiles(body["files"], place), readDetails(body["details"], place)];
  return {
    position: place,
    id,
    author: textOr(author, ""),
    own: own === true,
    via: isText(via) ? via : null,
    text: isText(text) ? text : null,
    at: numberOrNull(at) ?? 0,
    delivery: readDelivery(delivery),
    ...(value["cut"] === true ? { cut: true } : {}),
    ...(files === null ? {} : { files }),
    ...(details === null ? {} : { details }),
  };
}

function readDelivery(value: unknown): Delivery | null {
  if (!isObject(value)) return null;
  const known = (["kept", "waiting", "sending", "onRelay", "failed"] as const).find((word) => word === value["state"]);
  const { onRelay, total, reason } = value;
  return { state: known ?? "other", onRelay: numberOrNull(onRelay) ?? 0, total: numberOrNull(total) ?? 0, reason: isText(reason) ? reason : null };
}

