import { describe, expect, it } from "vitest";
import { findShortcut, isBrowserKey, keyLabel, shortcutKeys, shortcuts } from "./shortcuts";

const plain = { code: "", ctrlKey: false, metaKey: false, altKey: false, shiftKey: false, isComposing: false };

describe("shortcuts", () => {
  it("are found by their keys, also with the command key and a shifted slash", () => {
    expect(findShortcut({ ...plain, key: "F", ctrlKey: true })?.text).toBe("shortcut-search");
    expect(findShortcut({ ...plain, key: "f", metaKey: true })?.text).toBe("shortcut-search");
    expect(findShortcut({ ...plain, key: "/", ctrlKey: true, shiftKey: true })?.text).toBe("shortcut-sheet");
    expect(findShortcut({ ...plain, key: "ArrowDown", altKey: true })?.text).toBe("shortcut-group-after");
  });

  it("go by the key's position in a layout without Latin letters", () => {
    const found = (key: string, code: string): string | undefined => findShortcut({ ...plain, key, code, ctrlKey: true }, false)?.text;
    const russian = { f: "а", i: "ш", j: "о", l: "д", m: "ь", n: "т", o: "щ", p: "з", q: "й", r: "к", t: "е" };
    const letters = shortcuts.filter(({ key }) => /^[a-z]$/.test(key));
    expect(letters.map(({ key }) => key).sort()).toEqual(Object.keys(russian));
    for (const [key, letter] of Object.entries(russian)) {
      expect(found(letter, `Key${key.toUpperCase()}`)).toBe(letters.find((one) => one.key === key)?.text);
    }
    expect([found("Д", "KeyL"), found("λ", "KeyL"), found("ك", "KeyL"), found("б", "Comma")]).toEqual(["shortcut-lock", "shortcut-lock", "shortcut-lock", "shortcut-settings"]);
  });

  it("go by the letter in a Latin layout", () => {
    expect(findShortcut({ ...plain, key: "l", code: "KeyP", ctrlKey: true }, false)?.text).toBe("shortcut-lock");
    expect(findShortcut({ ...plain, key: "ç", code: "KeyL", ctrlKey: true }, false)).toBeNull();
  });

  it("zoom in by the plus of any keyboard", () => {
    for (const press of [{ key: "+" }, { key: "+", shiftKey: true }, { key: "=" }]) {
      expect(findShortcut({ ...plain, ctrlKey: true, ...press })?.text).toBe("shortcut-zoom-in");
    }
  });

  it("leave typing, other combinations and input methods alone", () => {
    for (const press of [{ key: "f" }, { key: "f", ctrlKey: true, shiftKey: true }, { key: "f", ctrlKey: true, altKey: true }, { key: "f", ctrlKey: true, isComposing: true }, { key: "ArrowDown" }]) {
      expect(findShortcut({ ...plain, ...press })).toBeNull();
    }
  });

  it("use Command on a Mac, and leave Minimize and the Control keys of text fields alone", () => {
    const onMac = (press: object): string | undefined => findShortcut({ ...plain, key: "m", ...press }, true)?.text;
    expect(onMac({ metaKey: true })).toBeUndefined();
    expect(onMac({ metaKey: true, shiftKey: true })).toBe("shortcut-members");
    expect(onMac({ key: "f", metaKey: true })).toBe("shortcut-search");
    expect(onMac({ key: "f", ctrlKey: true })).toBeUndefined();
    expect(findShortcut({ ...plain, key: "m", ctrlKey: true }, false)?.text).toBe("shortcut-members");
    const labels = shortcuts.map((shortcut) => shortcutKeys(shortcut, true).map((key) => keyLabel(key, true)).join(""));
    expect(labels).toEqual(expect.arrayContaining(["⇧⌘M", "⌘F", "⌥↓"]));
    expect(keyLabel("Ctrl", false)).toBe("Ctrl");
  });

  it("keep reloading and printing from the web view, but not editing", () => {
    const isKept = (press: object): boolean => isBrowserKey({ ...plain, key: "", code: "", ctrlKey: true, ...press }, false);
    for (const press of [{ key: "F5", ctrlKey: false }, { key: "F5" }, { key: "r" }, { key: "R", shiftKey: true }, { key: "p" }, { key: "к", code: "KeyR" }]) expect(isKept(press)).toBe(true);
    for (const press of [{ key: "r", ctrlKey: false }, { key: "c" }, { key: "v" }, { key: "z", code: "KeyR" }, { key: "ś", code: "KeyS", altKey: true }]) expect(isKept(press)).toBe(false);
    expect(isBrowserKey({ ...plain, key: "p", code: "KeyP", ctrlKey: true }, true)).toBe(false);
  });

  it("are each something else, with keys to be shown", () => {
    const shown = shortcuts.map((shortcut) => shortcutKeys(shortcut).join("+"));
    expect(new Set(shown).size).toBe(shown.length);
    expect(shown).toContain("Ctrl+/");
    expect(shown).toContain("Alt+↓");
  });
});
