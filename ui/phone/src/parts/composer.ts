// Where a text is written. Nothing is ever cut: what is too long stays and says so. With a real
// keyboard Enter sends; on a phone's own it breaks the line, as everywhere there.

import { t } from "../../../src/text";
import { h, iconButton, Part } from "../dom";
import { pastedFiles } from "../files/clipboard";
import type { Draft } from "../files/outgoing";
import { TEXT_BYTES_MAX } from "../limit";
import { openPreview, openSources } from "./attach";
import { sign } from "./signs";

const COUNTER_FROM = 0.85;
const COMPOSING = 229;
const encoder = new TextEncoder();

/** What was begun and not yet handed over, for as long as the page is open. */
const drafts = new Map<string, string>();

type Mode = "new" | "reply" | "edit";

export interface Composer {
  element: HTMLElement;
  /** An edit begins with `text` and leaves the draft alone. Only a new message can have files. */
  setMode(mode: Mode, text?: string): void;
  /** Puts what was typed into an edit behind the draft, because its message is gone. */
  keepEdit(): void;
}

/** `onsend` resolves to whether the text or the files are stored: the field is emptied then, and not before. */
export function composer(group: string, onsend: (what: string | Draft) => Promise<boolean>, keepsLocation: () => Promise<boolean>): Composer {
  const field = h("textarea", { class: "input", rows: 1, dir: "auto", "aria-label": t("composer-label"), placeholder: t("composer-label"), test: "composer" });
  const go = h("button", { type: "submit", class: "button primary round", "aria-label": t("send"), title: t("send"), test: "send" }, sign("send"));
  const counter = new Part(h("p", { class: "counter", role: "status" }));
  let [isBusy, mode, original] = [false, "new" as Mode, ""];
  field.value = drafts.get(group) ?? "";

  const update = (): void => {
    if (mode !== "edit") drafts.set(group, field.value);
    const bytes = encoder.encode(field.value).length;
    const over = bytes - TEXT_BYTES_MAX;
    go.disabled = field.value.trim() === "" || over > 0;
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
    const text = field.value;
    field.focus();
    try {
      if ((await onsend(text)) && field.value === text) field.value = "";
    } finally {
      isBusy = false;
      update();
    }
  };
  // What was typed becomes the caption.
  const sendFiles = async (draft: Draft): Promise<boolean> => {
    const isStored = await onsend(draft);
    if (isStored) field.value = "";
    update();
    return isStored;
  };
  const recipient = { send: sendFiles, keepsLocation };
  const attach = iconButton(sign("attach"), t("page-attach"), "attach", () => openSources(field.value, recipient));
  field.onpaste = (event) => {
    const files = pastedFiles([...(event.clipboardData?.files ?? [])], event.clipboardData?.getData("text/plain") ?? "");
    if (mode !== "new" || files.length === 0) return;
    event.preventDefault();
    openPreview(files, field.value, recipient);
  };
  field.oninput = update;
  field.onkeydown = (event) => {
    if (!isSendKey(event)) return;
    event.preventDefault();
    void submit();
  };
  const form = h("form", { class: "in-column", onsubmit: (event) => { event.preventDefault(); void submit(); } }, counter.element, h("div", { class: "line" }, attach, field, go));
  requestAnimationFrame(update);
  const setMode = (next: Mode, text = ""): void => {
    if (next === "edit" || mode === "edit") field.value = next === "edit" ? text : (drafts.get(group) ?? "");
    [mode, original, attach.hidden] = [next, text, next !== "new"];
    update();
    if (next !== "new") field.focus();
  };
  const keepEdit = (): void => {
    if (mode === "edit" && field.value !== original) drafts.set(group, [drafts.get(group), field.value].filter(Boolean).join("\n"));
  };
  return { element: form, setMode, keepEdit };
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
