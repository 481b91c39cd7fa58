import { describe, expect, it } from "vitest";
import { shortcutLabel, shortcutOf } from "./clipboard";

const plain = { ctrlKey: false, altKey: false, shiftKey: false, metaKey: false };

describe("a global shortcut", () => {
  it.each([
    [{ code: "KeyC", ctrlKey: true, altKey: true }, "Control+Alt+KeyC"],
    [{ code: "Digit1", metaKey: true, shiftKey: true }, "Shift+Super+Digit1"],
    [{ code: "F9", ctrlKey: true }, "Control+F9"],
    [{ code: "KeyC", ctrlKey: true }, null],
    [{ code: "F9" }, null],
    [{ code: "AltLeft", ctrlKey: true, altKey: true }, null],
  ])("for %j is %s", (press, shortcut) => {
    expect(shortcutOf({ ...plain, ...press })).toBe(shortcut);
  });

  it("is labelled like the keys", () => {
    expect(shortcutLabel("Control+Alt+KeyC", false)).toBe("Ctrl+Alt+C");
    expect(shortcutLabel("Control+Shift+Super+Digit1", true)).toBe("Ctrl+⇧+⌘+1");
  });
});
