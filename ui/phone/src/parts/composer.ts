// Where a text is written. Nothing is ever cut: what is too long stays and says so. With a real
// keyboard Enter sends; on a phone's own it breaks the line, as everywhere there.

import { t } from "../../../src/text";
import { h, iconButton, Part } from "../dom";
import { pastedFiles } from "../files/clipboard";
import type { Draft } from "../files/outgoing";
import { TEXT_BYTES_MAX } from "../limit";
import { openPreview, openSources, type Recipient } from "./attach";
import { sign } from "./signs";

const COUNTER_FROM = 0.85;
const COMPOSING = 229;
const encoder = new TextEncoder();

/** The owner of the text. It shows what remains of it after a send. */
export interface Writer extends Recipient {
  /** Resolves to whether the text or the files are stored. */
  send(what: string | Draft): Promise<boolean>;
}

export interface Composer {
  element: HTMLElement;
  /** Only a new message can have files. `isBlocked` says that the text can't be sent. */
  show(text: string, isNew: boolean, isBlocked: boolean): void;
  focus(): void;
}

export function composer(writer: Writer): Composer {
  const field = h("textarea", { class: "input", rows: 1, dir: "auto", "aria-label": t("composer-label"), placeholder: t("composer-label"), test: "composer" });
  const go = h("button", { type: "submit", class: "button primary round", "aria-label": t("send"), title: t("send"), test: "send" }, sign("send"));
  const counter = new Part(h("p", { class: "counter", role: "status" }));
  let [isBusy, isBlocked, shown] = [false, false, ""];

  const update = (): void => {
    const bytes = encoder.encode(field.value).length;
    const over = bytes - TEXT_BYTES_MAX;
    go.disabled = field.value.trim() === "" || over > 0 || isBlocked;
    field.setAttribute("aria-invalid", String(over > 0));
    counter.element.classList.toggle("over", over > 0);
    const count = counterText(bytes);
    counter.show(count, () => count);
    field.style.height = "auto";
    field.style.height = `${field.scrollHeight + 2}px`;
  };
  const submit = async (): Promise<void> => {
    if (go.disabled || isBusy) return;
    isBusy = true;
    field.focus();
    try {
      await writer.send(field.value);
    } finally {
      isBusy = false;
    }
  };
  // What was typed becomes the caption.
  const attach = iconButton(sign("attach"), t("page-attach"), "attach", () => openSources(field.value, writer));
  field.onpaste = (event) => {
    const files = pastedFiles([...(event.clipboardData?.files ?? [])], event.clipboardData?.getData("text/plain") ?? "");
    if (attach.hidden || files.length === 0) return;
    event.preventDefault();
    openPreview(files, field.value, writer);
  };
  field.oninput = () => {
    writer.type((shown = field.value));
    update();
  };
  field.onkeydown = (event) => {
    if (!isSendKey(event)) return;
    event.preventDefault();
    void submit();
  };
  const form = h("form", { class: "in-column", onsubmit: (event) => { event.preventDefault(); void submit(); } }, counter.element, h("div", { class: "line" }, attach, field, go));
  requestAnimationFrame(update);
  const show = (text: string, isNew: boolean, blocked: boolean): void => {
    attach.hidden = !isNew;
    if (text === shown && blocked === isBlocked) return;
    isBlocked = blocked;
    // Setting the value would move the caret, and end the composition of a word.
    if (text !== shown) field.value = shown = text;
    update();
  };
  return { element: form, show, focus: () => field.focus() };
}

/** Whether a key sends the text. */
function isSendKey(event: KeyboardEvent): boolean {
  if (event.key !== "Enter" || event.shiftKey || event.altKey || matchMedia("(pointer: coarse)").matches) return false;
  return !event.isComposing && event.keyCode !== COMPOSING;
}

function counterText(bytes: number): string | null {
  const over = bytes - TEXT_BYTES_MAX;
  if (bytes <= TEXT_BYTES_MAX * COUNTER_FROM) return null;
  return over > 0 ? t("composer-too-long", { over, max: TEXT_BYTES_MAX }) : t("composer-left", { left: -over });
}
