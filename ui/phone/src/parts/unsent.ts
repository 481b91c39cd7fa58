// The texts that haven't reached their group, for copying before they are lost with a pairing.

import { t } from "../../../src/text";
import { type Child, h } from "../dom";
import { draftAddressees, typedText } from "../drafts/store";
import type { Phone } from "../phone";
import type { OwnText } from "../shell/delivered";
import { addressLabel } from "./chooser";
import { copyButton, labelledCopyButton } from "./copy";
import { messageText } from "./text";

type Unsent = Pick<OwnText, "text" | "address">;

/** With the drafts, and with what the computer has but hasn't passed on, which waits in the link too. */
export function unsentTexts(phone: Phone): Child {
  const drafts = phone.drafts.list().map((draft) => {
    const names = draftAddressees(draft);
    return { text: typedText(draft), address: names && { names } };
  });
  return textsToCopy(
    t("page-unsent"),
    [...phone.texts, ...drafts].filter(({ text }) => text.trim() !== ""),
  );
}

/** Nothing if there are none. */
export function textsToCopy(introduction: string, texts: readonly Unsent[]): Child {
  if (texts.length === 0) return null;
  const card = ({ text, address }: Unsent): HTMLElement =>
    h(
      "div",
      { class: "card unsent" },
      h(
        "div",
        { test: "left-text" },
        addressLabel(address?.names),
        messageText(text, false, () => {}),
      ),
      copyButton(text),
    );
  return [
    h("p", { class: "what" }, introduction),
    texts.map(card),
    texts.length > 1 &&
      labelledCopyButton(texts.map(({ text }) => text).join("\n\n"), t("page-copy-all"), "copy-unsent"),
  ];
}
