// Where the address in a pairing code is pasted. A copy of the page on the home screen has no
// address bar, and the camera of an iPhone opens the browser instead of it (9).

import { parseUrl } from "../../../src/links";
import { t } from "../../../src/text";
import { h } from "../dom";
import { parseCode } from "../link/code";

/** Calls `take` with the fragment of an address of this relay, and says what is wrong with any other text. */
export function codeField(take: (fragment: string) => void): HTMLElement {
  // The address holds a key: no browser is to remember it, or send it away for its spelling.
  const input = h("input", { class: "input", dir: "ltr", inputmode: "url", autocomplete: "off", autocapitalize: "none", spellcheck: "false", "aria-describedby": "code-hint", test: "code-address" });
  const hint = h("p", { id: "code-hint", class: "hint", "aria-live": "polite", test: "code-hint" }, t("page-paste.about"));

  function refuse(words: string): void {
    input.setAttribute("aria-invalid", "true");
    hint.className = "next";
    hint.textContent = words;
  }

  function onsubmit(event: Event): void {
    event.preventDefault();
    const url = parseUrl(input.value.replace(/\s/g, ""));
    if (url === null || parseCode(url.hash) === "missing") return refuse(t("page-paste.none"));
    if (url.origin !== location.origin) return refuse(t("page-paste.elsewhere"));
    input.value = "";
    take(url.hash);
  }

  const label = h("label", { class: "field" }, h("span", {}, t("page-paste")), input);
  return h("form", { class: "field", onsubmit }, label, hint, h("button", { class: "button wide", test: "take-code" }, t("page-paste.go")));
}
