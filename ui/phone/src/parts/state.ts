// How far an own message has come: a mark whose words appear on a tap or on focus. They stand
// beside it only when something is wrong.

import { cleanName } from "../../../src/names";
import { t } from "../../../src/text";
import { nameList } from "../addressing/words";
import { h } from "../dom";
import type { ConversationRow } from "../rows";
import { deliveryLine, textLine } from "../words";
import { sign, type Sign } from "./signs";

export interface State {
  sign: Sign;
  words: string;
  tone: "" | "waiting" | "read" | "bad";
}

/** Null for a message of another device. An album has come as far as its slowest photo. */
export function stateOf({ kept, own, album }: ConversationRow, desktop: string): State | null {
  if (album !== undefined) {
    const states = album.map((photo) => stateOf(photo, desktop));
    return (
      states.find((state) => state?.tone === "waiting") ?? (states.includes(null) ? null : (states.at(-1) ?? null))
    );
  }
  if (own !== null) {
    // "Has it" would be true only of the offer.
    if (own.files !== undefined && own.state === "received") return null;
    const words = textLine(own, desktop);
    return own.state === "failed"
      ? { sign: "failed", words, tone: "bad" }
      : { sign: "waiting", words, tone: "waiting" };
  }
  if (kept?.pending !== undefined)
    return { sign: "waiting", words: t("page-change-waiting", { desktop }), tone: "waiting" };
  const delivery = kept?.own === true ? kept.delivery : null;
  // Until the files are complete, their own state says more than that of their offer.
  if (delivery === null || (kept?.files !== undefined && kept.files.state !== "ready" && delivery.state !== "failed"))
    return null;
  const to = kept?.details?.to;
  if (delivery.state === "kept" && to !== undefined) return kept?.via === null ? null : stateOnComputer(to, desktop);
  const receipts = kept?.details?.receipts ?? null;
  const words = deliveryLine(delivery, desktop, receipts);
  if (delivery.state === "failed") return { sign: "failed", words, tone: "bad" };
  if (delivery.state === "kept") return { sign: "kept", words, tone: "" };
  if (receipts !== null && receipts.delivered >= delivery.total)
    return receipts.read > 0 ? { sign: "read", words, tone: "read" } : { sign: "delivered", words, tone: "" };
  return delivery.onRelay >= delivery.total
    ? { sign: "onRelay", words, tone: "" }
    : { sign: "waiting", words, tone: "waiting" };
}

/** A phone's message for its computer, or for that one's other phones, needs no relay. */
function stateOnComputer(to: readonly string[], desktop: string): State {
  const phones = to.filter((name) => cleanName(name) !== desktop);
  const words = t(phones.length === 0 ? "page-text-received" : "page-kept-for", { desktop, names: nameList(phones) });
  return { sign: "check", words, tone: "" };
}

/** `isStuck` says that what waits can't leave at the moment. */
export function stateMark(state: State, isStuck: boolean): HTMLElement {
  const common = { test: "state", "data-sign": state.sign };
  const mark = sign(state.sign, "small");
  if (state.tone === "bad" || (state.tone === "waiting" && isStuck))
    return h("span", { ...common, class: `state ${state.tone}` }, mark, state.words);
  // Safari doesn't focus a button that is tapped.
  const quiet = h(
    "button",
    {
      ...common,
      type: "button",
      class: `icon-button mark ${state.tone}`,
      onclick: () => quiet.focus({ preventScroll: true }),
    },
    mark,
    h("span", { class: "words" }, state.words),
  );
  return quiet;
}
