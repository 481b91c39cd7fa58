// Rules for all text fields: which keys belong in one, and how much may be pasted.

import type { AppError } from "./bindings/AppError";

/** The limit for fields that hold a name, a code, an address or a passphrase. */
export const FIELD_BYTES_MAX = 8192;

/** The `keyCode` of a key that an input method has taken. */
const COMPOSING = 229;

type TextField = HTMLInputElement | HTMLTextAreaElement;

export function isTextField(target: EventTarget | null): target is TextField {
  if (target instanceof HTMLTextAreaElement) return true;
  return target instanceof HTMLInputElement && !["checkbox", "radio", "file"].includes(target.type);
}

/** A key in lower case. In a layout without Latin letters, its position on the keyboard counts. */
export function latinKey({ key, code }: Pick<KeyboardEvent, "key" | "code">): string {
  if (!/^(?!\p{Script=Latin})[\p{L}\p{M}]+$/u.test(key)) return key.toLowerCase();
  return code === "Comma" ? "," : code.replace(/^Key/, "").toLowerCase();
}

/** Whether a key that was pressed outside of any field would type or paste in one. */
export function isStrayTyping(event: KeyboardEvent): boolean {
  const { key, target } = event;
  if (isTextField(target) || target instanceof HTMLSelectElement) return false;
  const isShortcut = (event.ctrlKey || event.metaKey) && !event.getModifierState("AltGraph");
  if (isShortcut) return latinKey(event) === "v";
  if (key === " ") return !(target instanceof Element && target.closest("button, summary, input"));
  return /^.$/u.test(key) || ["Backspace", "Dead", "Process"].includes(key);
}

/** Whether a key sends: Enter, unless it breaks the line or ends an input method's composition. */
export function isSendKey(event: KeyboardEvent): boolean {
  return event.key === "Enter" && !event.shiftKey && !event.altKey && !event.isComposing && event.keyCode !== COMPOSING;
}

/** Whether a key would select the whole window, labels and buttons included. */
export function isStraySelectAll(event: KeyboardEvent): boolean {
  return (event.ctrlKey || event.metaKey) && !event.altKey && latinKey(event) === "a" && !isTextField(event.target);
}

/**
 * Cancels a paste or drop that would grow its field past the field's `data-max-bytes`, and returns
 * the error to show. Web views freeze for seconds over each megabyte that they lay out.
 */
export function refuseLongText(event: ClipboardEvent | DragEvent): AppError | null {
  const field = event.target;
  if (event.defaultPrevented || !isTextField(field)) return null;
  const isPaste = "clipboardData" in event;
  const text = incomingText(event);
  const { value, selectionStart, selectionEnd } = field;
  const kept = isPaste ? value.slice(0, selectionStart ?? 0) + value.slice(selectionEnd ?? 0) : value;
  const max = Number(field.dataset["maxBytes"] ?? FIELD_BYTES_MAX);
  if (text.length <= max && charactersOver(kept + text, max) === 0) return null;
  event.preventDefault();
  return { code: "input-refused", args: { count: text.length } };
}

/** The text that a paste or drop carries. */
export function incomingText(event: ClipboardEvent | DragEvent): string {
  return ("clipboardData" in event ? event.clipboardData : event.dataTransfer)?.getData("text/plain") ?? "";
}

/** How many characters must go from the end of `text` for it to fit in `maxBytes` of UTF-8. */
export function charactersOver(text: string, maxBytes: number): number {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(maxBytes));
  return Array.from(text.slice(read)).length;
}
