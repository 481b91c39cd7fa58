// The text of a message. Each paragraph finds its own direction, nothing is read as HTML, and a
// link leaves the page without a referrer.

import { type Block, formatText, preview, type Span } from "../../../src/formatting";
import { t } from "../../../src/text";
import { type Child, h } from "../dom";

/** `onexpand` is called after somebody asked for all of a long text. */
export function messageText(text: string, isExpanded: boolean, onexpand: () => void): HTMLElement {
  const blocks = formatText(text);
  const beginning = isExpanded ? null : preview(blocks);
  if (beginning === null) return render(blocks);
  const whole = h("button", { type: "button", class: "button quiet", test: "show-all" }, t("message-show-all"));
  const both = h("div", {}, render(beginning), whole);
  whole.onclick = () => {
    both.replaceChildren(render(blocks));
    onexpand();
  };
  return both;
}

function render(blocks: readonly Block[]): HTMLElement {
  return h("div", { class: "message-text", test: "message-text" }, blocks.map(renderBlock));
}

function renderBlock(block: Block): HTMLElement {
  if (block.kind === "line") return h("p", { dir: "auto" }, block.spans.map(renderSpan));
  return h("pre", {}, block.language !== "" && h("small", {}, block.language), h("code", {}, block.lines.join("\n")));
}

function renderSpan(span: Span): Child {
  if (span.kind === "link") return h("a", { href: span.url, target: "_blank", rel: "noopener noreferrer" }, span.text);
  return span.kind === "code" ? h("code", {}, span.text) : span.text;
}
