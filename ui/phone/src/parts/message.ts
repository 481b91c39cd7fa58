// One message or text, with the day, the gap or the line that stands above it.

import { plainText } from "../../../src/content";
import { cleanName } from "../../../src/names";
import { formatDay, formatRecent, formatTime, isoTime, t } from "../../../src/text";
import { isFromHere, isMarkedHere } from "../conversation/authorship";
import { type Change, MISSING_QUOTE, NO_DETAILS } from "../conversation/feed";
import type { WholeTexts } from "../conversation/whole_texts";
import { bdi, button, type Child, h, iconButton } from "../dom";
import { albumText, singleFile } from "../files/words";
import type { KeptMessage } from "../history";
import type { Phone } from "../phone";
import { addresseesOf, authorName, type ConversationRow, filesOf, type LineRow } from "../rows";
import type { OwnText } from "../shell/delivered";
import { desktopName } from "../words";
import { openActions } from "./actions";
import { AlbumCard } from "./album";
import { type FileMessage, isOnComputer, mountCard, wantedOf } from "./card";
import { addressLabel, openResending } from "./chooser";
import { copyButton } from "./copy";
import { footnotes, quoteBlock, reactionList } from "./details";
import { FilesCard } from "./files";
import type { Player } from "./player";
import { savingButtons } from "./saving";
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
  player: Player;
  wholeTexts: WholeTexts;
  /** The ids of the long messages that the user has expanded. */
  expanded: Set<string>;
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
      addressLabel(addresseesOf(row)),
      quote(row, phone),
      content(row, context),
      footer(row, context),
      own?.state === "failed" && h("p", { class: "row" }, own.files === undefined && retryButton(own, phone), button("quiet", t("message-delete"), "drop", () => void phone.drop(own.id))),
    ),
    reactionList(kept?.details?.reactions ?? [], context.isOpen ? react : null),
  );
}

function retryButton(own: OwnText, phone: Phone): HTMLElement {
  if (own.address !== undefined) return button("", t("page-text-retry.to"), "rewrite", () => openResending(phone, own));
  return button("", t("page-text-retry"), "rewrite", () => void phone.rewrite(own, undefined));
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

/** The text or caption, and whether that is only its beginning. */
function textOf(row: ConversationRow, { wholeTexts }: RowContext): { text: string | null; isCut: boolean } {
  const whole = filesOf(row)?.caption ?? (row.kept && wholeTexts.get(row.kept.position));
  return { text: whole ?? plainText(row.message), isCut: whole === null && row.kept?.cut === true };
}

function content(row: ConversationRow, context: RowContext): Child {
  const { phone, player, expanded, ongrow } = context;
  if (row.kept?.pending === "deletion") return h("p", { class: "unknown", test: "deleting" }, t("page-deleting"));
  const [{ text, isCut }, desktop] = [textOf(row, context), desktopName(phone.desktop)];
  const expand = (): void => {
    expanded.add(row.id);
    ongrow();
  };
  const body = text === null ? h("p", { class: "unknown" }, t("message-unknown")) : messageText(text, expanded.has(row.id), expand);
  const messages = (row.album ?? [row]).flatMap((one) => fileMessage(one, context) ?? []);
  const [first] = messages;
  if (first === undefined || phone.transfers === null) return [body, isCut && h("p", { class: "unknown", test: "cut" }, t("page-cut", { desktop }))];
  const [source, caption] = [{ transfers: phone.transfers, desktop }, text !== "" && body];
  return mountCard(messages.length > 1 ? new AlbumCard(messages, source, caption) : new FilesCard(first, source, player, caption));
}

function fileMessage(row: ConversationRow, context: RowContext): FileMessage | null {
  const [{ message, kept, own }, files] = [row, filesOf(row)];
  if (files === undefined) return null;
  return {
    files,
    group: kept?.group ?? own?.group ?? "",
    position: kept?.position ?? null,
    isOwn: message.own,
    isFromPhone: message.own && kept?.via !== null,
    isFromHere: kept === null || isFromHere(kept, context.phone),
    reactions: kept?.details?.reactions.map(({ emoji }) => emoji) ?? [],
    openActions: () => openSheet(row, context),
  };
}

/** Of an album, a deletion takes all photos, and a reply or reaction goes to the first. */
function openSheet(row: ConversationRow, context: RowContext): void {
  const { phone, isOpen, compose } = context;
  // A viewer outlives the row that opened it, so the messages are looked up again.
  const positions = new Set((row.album ?? [row]).map(({ kept }) => kept?.position));
  const messages = phone.messages.filter(({ position }) => positions.has(position));
  const [[message], desktop] = [messages, desktopName(phone.desktop)];
  if (message === undefined) return;
  const change = (change: Change): void => {
    for (const { position } of change.type === "react" ? [message] : messages) void phone.ask({ ...change, position });
  };
  openActions({
    message,
    author: authorName(message, phone),
    summary: messages.length > 1 ? albumText(messages.flatMap(({ files }) => files ?? [])) : null,
    state: stateOf({ ...row, kept: message }, desktop)?.words ?? null,
    isMine: messages.every((one) => isMarkedHere(one, phone)),
    isOpen,
    desktop,
    outdated: phone.upkeep?.record(message.group)?.conversation?.outdated ?? [],
    change,
    saving: ownSaving(messages.flatMap((kept) => fileMessage({ ...row, kept }, context) ?? []), phone),
    compose: (as) => compose(as, message.position),
  });
}

/** This phone usually has the files that it has sent, so their card has no buttons for saving. */
function ownSaving(messages: readonly FileMessage[], { transfers, desktop }: Phone): Child {
  const isOffered = messages.length > 0 && messages.every((one) => one.isFromHere && isOnComputer(one) && singleFile(one.files) !== null);
  return isOffered && transfers !== null && savingButtons({ transfers, desktop: desktopName(desktop) }, messages.map(wantedOf), "sheet");
}

function footer(row: ConversationRow, context: RowContext): HTMLElement {
  const { message, kept } = row;
  const { text, isCut } = textOf(row, context);
  const state = stateOf(row, desktopName(context.phone.desktop));
  const mark = state === null ? null : stateMark(state, context.isStuck);
  const isQuiet = mark instanceof HTMLButtonElement;
  const more = kept !== null && kept.pending !== "deletion" && iconButton(sign("more", "small"), t("page-actions.open"), "message-actions", () => openSheet(row, context));
  // A part of a text on the clipboard would pass for all of it.
  const copy = text !== null && text !== "" && !isCut && copyButton(text);
  const time = h("time", { datetime: isoTime(message.storedAtMs) }, formatTime(message.storedAtMs));
  return h("footer", {}, time, footnotes(kept?.details ?? NO_DETAILS), !isQuiet && mark, h("span", { class: "tools" }, isQuiet && mark, copy, more));
}
