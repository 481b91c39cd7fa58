// One message or text, with the day, the gap or the line that stands above it.

import { plainText } from "../../../src/content";
import { cleanName } from "../../../src/names";
import { formatDay, formatRecent, formatTime, isoTime, t } from "../../../src/text";
import { isMarked } from "../conversation/authorship";
import { type Change, MISSING_QUOTE, NO_DETAILS } from "../conversation/feed";
import { bdi, button, type Child, h, iconButton } from "../dom";
import type { KeptMessage } from "../history";
import type { Phone } from "../phone";
import { authorName, type ConversationRow, isFromHere, type LineRow } from "../rows";
import { desktopName } from "../words";
import { openActions } from "./actions";
import { copyButton } from "./copy";
import { footnotes, quoteBlock, reactionList } from "./details";
import { filesCard } from "./files";
import { sign } from "./signs";
import { stateMark, stateOf } from "./state";
import { messageText } from "./text";

/** What a row needs of its conversation. */
export interface RowContext {
  phone: Phone;
  /** Whether the computer answers. */
  isReached: boolean;
  /** Whether what waits can't leave at the moment. */
  isStuck: boolean;
  /** Whether the group still takes messages. */
  isOpen: boolean;
  ongrow: () => void;
  compose: (as: "reply" | "edit", position: number) => void;
}

export function lineRow({ id, text, at }: LineRow, place: number, count: number): HTMLElement {
  const line = h("p", { class: "member-line", test: "member-line" }, text, " · ", h("time", { datetime: isoTime(at) }, formatRecent(at, Date.now())));
  return h("li", { "data-message-id": id, "aria-posinset": place, "aria-setsize": count }, line);
}

export function messageRow(row: ConversationRow, place: number, count: number, context: RowContext): HTMLElement {
  const { kept, own, isFirstOfRun, isFirstNew, dayMs } = row;
  const { phone } = context;
  const isMine = kept === null || isFromHere(kept, phone);
  const react = (emoji: string | null): void => void (kept !== null && phone.ask({ type: "react", group: kept.group, position: kept.position, emoji }));
  return h(
    "li",
    { "data-message-id": row.id, "aria-posinset": place, "aria-setsize": count, class: `${isMine ? "own" : ""}${isFirstOfRun ? " first" : ""}`, test: "message" },
    kept?.afterGap === true && gap(context),
    dayMs !== null && h("h2", { class: "day" }, h("span", {}, formatDay(dayMs, Date.now()))),
    isFirstNew && h("p", { class: "new" }, h("span", {}, t("new-messages"))),
    h(
      "article",
      { class: "slip" },
      isMine ? h("header", { class: "visually-hidden" }, t("page-by-this-phone")) : author(kept, isFirstOfRun, phone),
      quote(row, phone),
      content(row, context),
      footer(row, context),
      own?.state === "failed" && h("p", { class: "row" }, own.files === undefined && button("", t("page-text-retry"), "rewrite", () => void phone.rewrite(own)), button("quiet", t("message-delete"), "drop", () => void phone.drop(own.id))),
    ),
    reactionList(kept?.details?.reactions ?? [], context.isOpen ? react : null),
  );
}

function gap({ phone, isReached }: RowContext): HTMLElement {
  return h("p", { class: "gap", test: "gap" }, t(isReached ? "page-older-asked" : "page-older-waiting", { desktop: desktopName(phone.desktop) }));
}

/** Who wrote it, and on which phone; said again only where another one begins. */
function author(message: KeptMessage, isFirstOfRun: boolean, phone: Phone): HTMLElement {
  const [name, via] = [authorName(message, phone), cleanName(message.via ?? "")];
  if (!isFirstOfRun) return h("header", { class: "visually-hidden" }, name);
  return h("header", {}, bdi(name), via !== "" && h("span", { class: "via" }, t("message-via", { phone: via })));
}

function quote({ kept, own, answered }: ConversationRow, phone: Phone): Child {
  if (own?.replyTo !== undefined) return quoteBlock(answered === null ? MISSING_QUOTE : { ...answered, author: authorName(answered, phone) });
  const quoted = kept?.details?.quote ?? null;
  if (quoted === null) return null;
  // Only the message itself says on which phone it was written.
  const original = phone.messages.find(({ position }) => position === quoted.position);
  return quoteBlock({ ...quoted, author: original === undefined ? quoted.author : authorName(original, phone) });
}

function textOf({ message, kept, own }: ConversationRow): string | null {
  return (kept?.files ?? own?.files)?.caption ?? plainText(message);
}

function content(row: ConversationRow, { phone, ongrow }: RowContext): Child {
  const { message, kept, own } = row;
  if (kept?.pending === "deletion") return h("p", { class: "unknown", test: "deleting" }, t("page-deleting"));
  const [files, text, desktop] = [kept?.files ?? own?.files, textOf(row), desktopName(phone.desktop)];
  const body = text === null ? h("p", { class: "unknown" }, t("message-unknown")) : messageText(text, ongrow);
  if (files === undefined || phone.transfers === null) return [body, kept?.cut === true && h("p", { class: "unknown", test: "cut" }, t("page-cut", { desktop }))];
  const origin = { group: kept?.group ?? own?.group ?? "", position: kept?.position ?? null, isOwn: message.own, isFromPhone: message.own && kept?.via !== null };
  return filesCard(files, origin, { transfers: phone.transfers, desktop }, text !== "" && body);
}

function footer(row: ConversationRow, { phone, isOpen, isStuck, compose }: RowContext): HTMLElement {
  const { message, kept } = row;
  const [text, desktop] = [textOf(row), desktopName(phone.desktop)];
  const state = stateOf(row, desktop);
  const mark = state === null ? null : stateMark(state, isStuck);
  const isQuiet = mark instanceof HTMLButtonElement;
  const open = (message: KeptMessage): void => {
    const outdated = phone.upkeep?.record(message.group)?.conversation?.outdated ?? [];
    const isMine = message.own && isMarked(message.id, phone.mailbox);
    const change = (change: Change): void => void phone.ask(change);
    openActions({ message, author: authorName(message, phone), state: state?.words ?? null, isMine, isOpen, desktop, outdated, change, compose: (as) => compose(as, message.position) });
  };
  const more = kept !== null && kept.pending !== "deletion" && iconButton(sign("more", "small"), t("page-actions.open"), "message-actions", () => open(kept));
  // A part of a text on the clipboard would pass for all of it.
  const copy = text !== null && text !== "" && kept?.cut !== true && copyButton(text);
  const time = h("time", { datetime: isoTime(message.storedAtMs) }, formatTime(message.storedAtMs));
  return h("footer", {}, time, footnotes(kept?.details ?? NO_DETAILS), !isQuiet && mark, h("span", { class: "tools" }, isQuiet && mark, copy, more));
}
