// A draft that can't be sent, offered for copying.

import { t } from "../../../src/text";
import { button, type Child, h } from "../dom";
import { draftAddressees, type TextDraft, typedText } from "../drafts/store";
import type { Phone } from "../phone";
import { addressLabel } from "./chooser";
import { copyButton } from "./copy";
import { messageText } from "./text";

/** Nothing for a draft without text. With `phone`, it can be deleted. */
export function strandedDraft(draft: TextDraft, phone?: Phone): Child {
  const text = typedText(draft);
  const discard = (): void => {
    phone?.drafts.discard(draft.key);
    phone?.refresh();
  };
  return (
    text.trim() !== "" &&
    h(
      "section",
      { class: "card draft", test: "stranded-draft" },
      h("p", { class: "hint" }, t("page-draft-stranded")),
      addressLabel(draftAddressees(draft)),
      messageText(text, true, () => {}),
      h(
        "p",
        { class: "row" },
        copyButton(text),
        phone !== undefined && button("quiet", t("message-delete"), "draft-delete", discard),
      ),
    )
  );
}
