import { beforeEach, expect, it } from "vitest";
import { message } from "../../tests/messages";
import { NO_DETAILS } from "./feed";
import { WholeTexts } from "./whole_texts";

const cut = { ...message(7, "ä", { cut: true }), group: "home", afterGap: false };
let asked: number[];
let texts: WholeTexts;

function answer(offset: number, text: string | null, next: number | null, tag = 0): void {
  texts.handlePart({ type: "textPart", group: "home", position: 7, tag, offset, text, next });
}

beforeEach(() => {
  asked = [];
  texts = new WholeTexts((_, offset) => asked.push(offset));
  texts.fetch(cut);
  answer(0, "ä", 2);
});

it("asks for each part once, ignores repeated ones, and shows only a complete text", () => {
  texts.fetch(cut);
  answer(0, "ä", 2);
  expect(texts.get(7)).toBeNull();
  answer(2, "b", null);
  expect([texts.get(7), asked]).toEqual(["äb", [0, 2]]);
});

it("never joins parts of two versions", () => {
  answer(2, "w", null, 5);
  answer(0, "new", null, 5);
  expect([texts.get(7), asked]).toEqual(["new", [0, 2, 0]]);
});

it("keeps a text through a reaction, and drops it at an edit", () => {
  answer(2, "b", null);
  texts.update([{ ...cut, details: { ...NO_DETAILS, tag: 1 } }], "");
  expect(texts.get(7)).toBe("äb");
  texts.update([{ ...cut, details: { ...NO_DETAILS, tag: 2, edited: true } }], "");
  expect(texts.get(7)).toBeNull();
});

it("drops the text of a deleted message, and ignores a late answer", () => {
  answer(2, "b", null);
  texts.update([], "");
  answer(0, "late", null);
  expect(texts.get(7)).toBeNull();
});

it("asks again once after a new revision", () => {
  texts.update([cut], "2");
  texts.update([cut], "2");
  expect(asked).toEqual([0, 2, 2]);
});

it.each([
  [null, null],
  ["b", 2],
  ["", 3],
])("gives up at the text %j with the next offset %j", (text, next) => {
  answer(2, text, next);
  expect([texts.get(7), asked]).toEqual([null, [0, 2]]);
});
