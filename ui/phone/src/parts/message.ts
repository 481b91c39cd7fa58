// One message or text, with the day, the gap or the line that stands above it.

import { plainText } from "../../../src/content";
import { cleanName } from "../../../src/names";
import { formatDay, formatTime, isoTime, t } from "../../../src/text";
import { bdi, button, type Child, h } from "../dom";
import type { Phone } from "../phone";
import type { ConversationRow } from "../rows";
import { deliveryLine, desktopName, textLine } from "../words";
import { copyButton } from "./copy";
import { filesCard } from "./files";
import { sign, type Sign } from "./signs";
import { messageText } from "./text";

export function messageRow(row: ConversationRow, place: number, count: number, phone: Phone, ongrow: () => void): HTMLElement {
  const { message, kept, own, isFirstOfRun, isFirstNew, dayMs } = row;
  const files = kept?.files ?? own?.files;
  const text = files?.caption ?? plainText(message);
  const body = text === null ? h("p", { class: "unknown" }, t("message-unknown")) : messageText(text, ongrow);
  const origin = { group: kept?.group ?? own?.group ?? "", position: kept?.position ?? null, isOwn: message.own, isFromPhone: message.own && kept?.via !== null };
  // A part of a text on the clipboard would pass for all of it.
  const copy = text !== null && text !== "" && kept?.cut !== true && copyButton(text);
  return h(
    "li",
    { "data-message-id": row.id, "aria-posinset": place, "aria-setsize": count, class: `${isFromHere(row, phone) ? "own" : ""}${isFirstOfRun ? " first" : ""}`, test: "message" },
    kept?.afterGap === true && gap(phone),
    dayMs !== null && h("h2", { class: "day" }, h("span", {}, formatDay(dayMs, Date.now()))),
    isFirstNew && h("p", { class: "new" }, h("span", {}, t("new-messages"))),
    h(
      "article",
      { class: "slip" },
      author(row, phone),
      files === undefined || phone.transfers === null ? body : filesCard(files, origin, { transfers: phone.transfers, desktop: desktopName(phone.desktop) }, text !== "" && body),
      kept?.cut === true && files === undefined && h("p", { class: "unknown", test: "cut" }, t("page-cut", { desktop: desktopName(phone.desktop) })),
      h("footer", {}, h("time", { datetime: isoTime(message.storedAtMs) }, formatTime(message.storedAtMs)), state(row, phone), copy),
      own?.state === "failed" && h("p", { class: "row" }, files === undefined && button("", t("page-text-retry"), "rewrite", () => void phone.rewrite(own)), button("quiet", t("message-delete"), "drop", () => void phone.drop(own.id))),
    ),
  );
}

function gap(phone: Phone): HTMLElement {
  const desktop = desktopName(phone.desktop);
  const isReached = phone.view.status?.isConnected === true && phone.view.status.trouble === null;
  return h("p", { class: "gap", test: "gap" }, t(isReached ? "page-older-asked" : "page-older-waiting", { desktop }));
}

/** Whether it was written on this phone. The computer's messages look like those of other devices. */
function isFromHere({ message, kept, own }: ConversationRow, phone: Phone): boolean {
  const via = cleanName(kept?.via ?? "");
  return own !== null || (message.own && via !== "" && via === cleanName(phone.groups?.phone ?? ""));
}

/** Who wrote it, and on which phone; said again only where another one begins. */
function author(row: ConversationRow, phone: Phone): HTMLElement {
  const { message, kept, isFirstOfRun } = row;
  const via = cleanName(kept?.via ?? "");
  const isMine = isFromHere(row, phone);
  const name = isMine ? t("page-by-this-phone") : message.own ? desktopName(phone.desktop) : cleanName(message.authorName);
  if (isMine || !isFirstOfRun) return h("header", { class: "visually-hidden" }, name);
  return h("header", {}, bdi(name), via !== "" && h("span", { class: "via" }, t("message-via", { phone: via })));
}

function state({ message, kept, own }: ConversationRow, phone: Phone): Child {
  if (own !== null) {
    // "Has it" would be true only of the offer.
    if (own.files !== undefined && own.state === "received") return null;
    const signs: Record<typeof own.state, Sign> = { failed: "failed", received: "check", stored: "onRelay", waiting: "waiting" };
    return stateWords(signs[own.state], textLine(own, desktopName(phone.desktop)), own.state === "failed" ? "bad" : "");
  }
  const delivery = message.own ? (kept?.delivery ?? null) : null;
  // Until the files are complete, their own state says more than that of their offer.
  if (delivery === null || (kept?.files !== undefined && kept.files.state !== "ready" && delivery.state !== "failed")) return null;
  const line = deliveryLine(delivery, desktopName(phone.desktop));
  if (delivery.state === "failed") return stateWords("failed", line, "bad");
  if (delivery.state === "kept") return stateWords("kept", line, "");
  return delivery.onRelay > 0 ? stateWords("onRelay", line, "good") : stateWords("waiting", line, "");
}

function stateWords(name: Sign, text: string, tone: string): HTMLElement {
  return h("span", { class: `state ${tone}`, test: "state" }, sign(name, "small"), text);
}
