import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { charactersOver, FIELD_BYTES_MAX, isStrayTyping, refuseLongText } from "./text_input";

// The unit tests run without a DOM.
class FakeElement {
  isControl = false;
  closest(): this | null {
    return this.isControl ? this : null;
  }
}
class FakeTextArea extends FakeElement {
  value = "";
  selectionStart = 0;
  selectionEnd = 0;
  dataset: Record<string, string> = {};
}
class FakeInput extends FakeElement {
  type = "text";
}
class FakeSelect extends FakeElement {}

beforeAll(() => {
  vi.stubGlobal("Element", FakeElement);
  vi.stubGlobal("HTMLTextAreaElement", FakeTextArea);
  vi.stubGlobal("HTMLInputElement", FakeInput);
  vi.stubGlobal("HTMLSelectElement", FakeSelect);
});
afterAll(() => vi.unstubAllGlobals());

function keydown(key: string, change: object = {}): KeyboardEvent {
  return { key, target: new FakeElement(), getModifierState: () => false, ...change } as unknown as KeyboardEvent;
}

function insert(kind: "clipboardData" | "dataTransfer", text: string, field: Partial<FakeTextArea> = {}) {
  const preventDefault = vi.fn();
  const event = { target: Object.assign(new FakeTextArea(), field), [kind]: { getData: () => text }, preventDefault };
  return {
    error: refuseLongText(event as unknown as ClipboardEvent),
    isCancelled: preventDefault.mock.calls.length > 0,
  };
}

describe("charactersOver", () => {
  it.each([
    ["abc", 3, 0],
    ["abcd", 3, 1],
    ["äää", 3, 2],
    ["a🍅🍅", 4, 2],
  ])("of %j in %i bytes is %i", (text, maxBytes, over) => {
    expect(charactersOver(text, maxBytes)).toBe(over);
  });
});

describe("isStrayTyping", () => {
  it.each(["a", "🍅", " ", "Backspace", "Dead"])("takes %j", (key) => {
    expect(isStrayTyping(keydown(key))).toBe(true);
  });

  it.each(["Enter", "Tab", "Escape", "ArrowDown"])("leaves %j alone", (key) => {
    expect(isStrayTyping(keydown(key))).toBe(false);
  });

  it("takes pasting and AltGr characters, but no other shortcut", () => {
    expect(isStrayTyping(keydown("v", { ctrlKey: true }))).toBe(true);
    expect(isStrayTyping(keydown("@", { ctrlKey: true, getModifierState: () => true }))).toBe(true);
    expect(isStrayTyping(keydown("c", { metaKey: true }))).toBe(false);
  });

  it("leaves keys to fields and selects, and the space to buttons", () => {
    for (const target of [new FakeTextArea(), new FakeInput(), new FakeSelect()]) {
      expect(isStrayTyping(keydown("a", { target }))).toBe(false);
    }
    const button = Object.assign(new FakeElement(), { isControl: true });
    expect(isStrayTyping(keydown(" ", { target: button }))).toBe(false);
    expect(isStrayTyping(keydown("a", { target: button }))).toBe(true);
  });
});

describe("refuseLongText", () => {
  it("cancels a paste only above the limit", () => {
    expect(insert("clipboardData", "x".repeat(FIELD_BYTES_MAX))).toEqual({ error: null, isCancelled: false });
    expect(insert("clipboardData", "x".repeat(FIELD_BYTES_MAX + 1))).toEqual({
      error: { code: "input-refused", args: { count: FIELD_BYTES_MAX + 1 } },
      isCancelled: true,
    });
  });

  it("counts the bytes that the field would hold against its own limit", () => {
    const field = { value: "ab", dataset: { maxBytes: "4" } };
    expect(insert("clipboardData", "ä", field).isCancelled).toBe(false);
    expect(insert("clipboardData", "ää", field).isCancelled).toBe(true);
  });

  it("lets a paste replace the selection, but not a drop", () => {
    const field = { value: "abcd", selectionEnd: 4, dataset: { maxBytes: "4" } };
    expect(insert("clipboardData", "wxyz", field).isCancelled).toBe(false);
    expect(insert("dataTransfer", "wxyz", field).isCancelled).toBe(true);
  });
});
