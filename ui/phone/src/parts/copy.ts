// A button that copies a message.

import { t } from "../../../src/text";
import { h, iconButton } from "../dom";
import { sign } from "./signs";

const CONFIRMED_MS = 1500;

export function copyButton(text: string): HTMLElement {
  const status = h("span", { role: "status", test: "copy-status" });
  const button = iconButton(sign("copy", "small"), t("message-copy"), "copy-message", () => {
    const isCopied = copy(text);
    button.focus({ preventScroll: true });
    status.textContent = t(isCopied ? "copied" : "page-copy-failed");
    if (isCopied) setTimeout(() => (status.textContent = ""), CONFIRMED_MS);
  });
  return h("span", { class: "copy" }, button, status);
}

function copy(text: string): boolean {
  // Read-only, so that no keyboard opens.
  const field = h("textarea", { class: "visually-hidden", readonly: true });
  field.value = text;
  document.body.append(field);
  field.focus({ preventScroll: true });
  field.setSelectionRange(0, text.length);

  const isCopied = document.execCommand("copy");
  field.remove();
  return isCopied;
}
