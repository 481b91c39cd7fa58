// How a global shortcut for the clipboard is written.

import { IS_MAC } from "./shortcuts";

type Press = Pick<KeyboardEvent, "code" | "ctrlKey" | "altKey" | "shiftKey" | "metaKey">;

/**
 * The global shortcut for a key press, such as "Control+Alt+KeyC". Null unless it has two modifiers or
 * a function key with one, because it takes the keys away from every other program.
 */
export function shortcutOf({ code, ctrlKey, altKey, shiftKey, metaKey }: Press): string | null {
  const held = { Control: ctrlKey, Alt: altKey, Shift: shiftKey, Super: metaKey };
  const modifiers = Object.entries(held).flatMap(([name, isHeld]) => (isHeld ? [name] : []));
  const needed = /^F\d+$/.test(code) ? 1 : /^(Key[A-Z]|Digit\d|Insert|Space)$/.test(code) ? 2 : Infinity;
  return modifiers.length >= needed ? [...modifiers, code].join("+") : null;
}

/** A global shortcut as keys are labelled. */
export function shortcutLabel(shortcut: string, isMac = IS_MAC): string {
  const keys = shortcut.replace("Control", "Ctrl").replace(/Key|Digit/, "");
  // Not the "⌘" of the window's shortcuts: here, Ctrl is the Control key on a Mac too.
  return isMac ? keys.replace("Super", "⌘").replace("Alt", "⌥").replace("Shift", "⇧") : keys;
}
