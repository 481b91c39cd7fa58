// The keys of the window: what they are called on the sheet and what they do. One table,
// so that the sheet can't say what doesn't work.

import { asAppError } from "./api";
import type { Desk } from "./state.svelte";
import { latinKey } from "./text_input";

export const IS_MAC = typeof navigator !== "undefined" && navigator.userAgent.includes("Macintosh");

export interface Shortcut {
  /** The key as `KeyboardEvent.key` gives it, in lower case. */
  key: string;
  /** Ctrl, or Command on a Mac. */
  ctrl?: boolean;
  alt?: boolean;
  /** Whether it needs Shift on a Mac, whose menu has the key without it. */
  shiftOnMac?: boolean;
  /** Whether it also works in a dialog, and before there is a group or the keys are open. */
  everywhere?: boolean;
  /** Under which key the sheet finds its words. */
  text: string;
  run: (desk: Desk) => void;
}

export const shortcuts: readonly Shortcut[] = [
  { key: "f", ctrl: true, text: "shortcut-search", run: (desk) => desk.go({ at: "search" }) },
  { key: "arrowup", alt: true, text: "shortcut-group-before", run: (desk) => desk.openNeighbour(-1) },
  { key: "arrowdown", alt: true, text: "shortcut-group-after", run: (desk) => desk.openNeighbour(1) },
  { key: "n", ctrl: true, text: "shortcut-group-add", run: (desk) => desk.go({ at: "start" }) },
  { key: "m", ctrl: true, shiftOnMac: true, text: "shortcut-members", run: (desk) => desk.toggle("members") },
  { key: "j", ctrl: true, text: "files-title", run: (desk) => desk.toggle("files") },
  { key: "o", ctrl: true, text: "shortcut-attach", run: (desk) => void desk.files.attachHere(desk.api.attachFiles) },
  { key: "r", ctrl: true, text: "shortcut-relay", run: (desk) => desk.toggle("relay") },
  { key: "p", ctrl: true, text: "shortcut-phones", run: (desk) => desk.go({ at: "phones" }) },
  { key: "t", ctrl: true, text: "by-code-title", run: (desk) => desk.go({ at: "byCode" }) },
  { key: "i", ctrl: true, text: "shortcut-issues", run: (desk) => desk.go({ at: "issues" }) },
  { key: ",", ctrl: true, text: "shortcut-settings", run: (desk) => desk.go({ at: "settings" }) },
  { key: "l", ctrl: true, text: "shortcut-lock", run: (desk) => desk.lock() },
  { key: "+", ctrl: true, everywhere: true, text: "shortcut-zoom-in", run: (desk) => zoom(desk, 1) },
  { key: "-", ctrl: true, everywhere: true, text: "shortcut-zoom-out", run: (desk) => zoom(desk, -1) },
  { key: "0", ctrl: true, everywhere: true, text: "shortcut-zoom-usual", run: (desk) => zoom(desk, 0) },
  { key: "q", ctrl: true, everywhere: true, text: "shortcut-quit", run: (desk) => desk.quit() },
  { key: "/", ctrl: true, everywhere: true, text: "shortcut-sheet", run: (desk) => (desk.isSheetShown = !desk.isSheetShown) },
];

/** Draws everything a step larger or smaller; with 0 as large as usual. */
function zoom(desk: Desk, step: -1 | 0 | 1): void {
  if (desk.view === null) return;
  const { zoomSteps, zoomPercent: now } = desk.view.settings;
  const zoomPercent = step === 0 ? 100 : zoomSteps[zoomSteps.indexOf(now) + step];
  if (zoomPercent === undefined) return;
  void desk.api.setSettings({ zoomPercent }).catch((thrown: unknown) => (desk.trouble = asAppError(thrown)));
}

/** What else the keyboard does, where it can't be had from everywhere. */
export const placeKeys: readonly { keys: readonly string[]; text: string }[] = [
  { keys: ["Enter"], text: "shortcut-send" },
  { keys: ["Shift", "Enter"], text: "shortcut-break" },
  { keys: ["↑"], text: "shortcut-edit" },
  { keys: ["Ctrl", "↑"], text: "shortcut-messages" },
  { keys: ["Enter"], text: "shortcut-message-menu" },
  { keys: ["Esc"], text: "shortcut-close" },
  { keys: ["Tab"], text: "shortcut-next" },
];

type Press = Pick<KeyboardEvent, "key" | "code" | "ctrlKey" | "metaKey" | "altKey" | "shiftKey" | "isComposing">;

/** The shortcut that was pressed, if it is one. */
export function findShortcut(event: Press, isMac = IS_MAC): Shortcut | null {
  // On a Mac, Control with a letter moves the cursor or edits text.
  if (event.isComposing || (isMac && event.ctrlKey)) return null;
  // Where the plus shares its key with the equals sign, people leave Shift away.
  const key = event.key === "=" ? "+" : latinKey(event);
  const isCtrl = event.ctrlKey || event.metaKey;
  const found = shortcuts.find((one) => one.key === key && (one.ctrl ?? false) === isCtrl && (one.alt ?? false) === event.altKey);
  if (found === undefined) return null;
  // On some keyboards these need Shift.
  return ["/", "+", "0"].includes(key) || event.shiftKey === (isMac && found.shiftOnMac === true) ? found : null;
}

/** Reload, find, caret browsing and history. */
const BROWSER_KEYS = ["F3", "F5", "F7", "BrowserRefresh", "BrowserSearch", "BrowserBack", "BrowserForward"];
/** With Ctrl: find, find next, downloads, print, reload, save and view source. */
const BROWSER_LETTERS = ["f", "g", "j", "p", "r", "s", "u"];

/** Whether WebView2 would act on a key as a browser does, unless the page cancels it. */
export function isBrowserKey(event: Press, isMac = IS_MAC): boolean {
  if (isMac) return false;
  if (BROWSER_KEYS.includes(event.key)) return true;
  // Windows reports AltGr as Ctrl+Alt.
  if (!event.ctrlKey || event.altKey) return false;
  return BROWSER_LETTERS.includes(latinKey(event));
}

/** The keys of a shortcut, before `keyLabel`. */
export function shortcutKeys({ key, ctrl, alt, shiftOnMac }: Shortcut, isMac = IS_MAC): string[] {
  const names: Record<string, string> = { arrowdown: "↓", arrowup: "↑" };
  return [...(isMac && shiftOnMac ? ["Shift"] : []), ...(ctrl ? ["Ctrl"] : []), ...(alt ? ["Alt"] : []), names[key] ?? key.toUpperCase()];
}

/** A key as it is printed on this computer's keyboard. */
export function keyLabel(key: string, isMac = IS_MAC): string {
  const onMac: Record<string, string> = { Alt: "⌥", Ctrl: "⌘", Enter: "Return", Shift: "⇧" };
  return isMac ? (onMac[key] ?? key) : key;
}
