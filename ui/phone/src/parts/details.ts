// What a message shows beside its text: the quote of a reply, reactions, and notes in its footer.

import { cleanName } from "../../../src/names";
import { formatMoment, t } from "../../../src/text";
import type { Details, Quote, Reaction } from "../conversation/feed";
import { reactionNames } from "../conversation/words";
import { bdi, type Child, h, spoken } from "../dom";
import { sign } from "./signs";

const EXCERPT_CHARS_MAX = 120;

/** Shows a quote from the feed, or a stored message with its details. */
export function quoteBlock(quoted: Omit<Quote, "expiresAt"> & { details?: Details | null }): HTMLElement {
  const { position, author, text, passedOnBy = quoted.details?.passedOnBy ?? null } = quoted;
  if (position === null) return h("blockquote", { class: "quote unknown", test: "quote" }, t("quote-missing"));
  const excerpt = (text ?? t("message-unknown")).slice(0, EXCERPT_CHARS_MAX);
  return h(
    "blockquote",
    { class: "quote", test: "quote" },
    bdi(cleanName(author), "who one-line"),
    bdi(excerpt, "excerpt"),
    passedOnBy !== null && h("small", {}, t("message-passed-on", { name: cleanName(passedOnBy) })),
  );
}

/** A tap on a reaction joins it, or takes the own one back. Without `onreact` they only show. */
export function reactionList(reactions: readonly Reaction[], onreact: ((emoji: string | null) => void) | null): Child {
  const chip = (reaction: Reaction): HTMLElement => {
    const { emoji, count, own } = reaction;
    const props = {
      type: "button",
      class: "bare reaction",
      "aria-pressed": String(own),
      disabled: onreact === null,
      test: "reaction",
    };
    return h(
      "button",
      { ...props, onclick: () => onreact?.(own ? null : emoji) },
      h("span", {}, emoji, count > 1 && h("small", {}, String(count))),
      spoken(reactionNames(reaction)),
    );
  };
  return reactions.length > 0 && h("div", { class: "reactions" }, reactions.map(chip));
}

export function footnotes({ edited, expiresAt, passedOnBy }: Details): Child {
  return [
    edited && h("span", { test: "edited" }, t("message-edited")),
    passedOnBy !== null && h("span", { test: "passed-on" }, t("message-passed-on", { name: cleanName(passedOnBy) })),
    expiresAt !== null &&
      h(
        "span",
        { class: "state", test: "disappears" },
        sign("timer", "small"),
        spoken(t("message-disappears", { moment: formatMoment(expiresAt) })),
      ),
  ];
}
