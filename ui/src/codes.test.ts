import { describe, expect, it } from "vitest";
import type { CodeView } from "./bindings/CodeView";
import { isServedAt, patienceSentence, stepSentence, withWord } from "./codes";

const code: CodeView = { group: "one", gives: true, step: "waiting", code: "7-velvet-cottage-abbey", relay: "192.0.2.7", server: "ws://192.0.2.7:7703/v1", sinceMs: 1000, expiresAtMs: 9000, failure: null };

describe("a code", () => {
  it("is served only by the relay at its own host", () => {
    const isServedBy = (host: string): boolean => isServedAt(code, [`trueseal://key@${host}:7700?push=7701`]);
    expect(["192.0.2.7", "192.0.2.70", "92.0.2.7"].map(isServedBy)).toEqual([true, false, false]);
  });

  it("gets a word that was chosen in the place of the one that was begun", () => {
    expect(withWord("7 vel", 0, "velvet")).toBe("7 velvet ");
    expect(withWord("7-velvet_cot", 1, "cottage")).toBe("7 velvet cottage ");
    expect(withWord("7 velvet cottage abb", 2, "abbey")).toBe("7 velvet cottage abbey");
    expect(withWord("7 vlvet cottage abbey", 0, "velvet")).toBe("7 velvet cottage abbey");
  });

  it("says what may be wrong only after a while, and not where a failure says it", () => {
    const typed = { ...code, group: null, gives: false };
    expect(patienceSentence(typed, 15_999)).toBeNull();
    expect(patienceSentence(typed, 16_000)).toMatch(/No answer yet/);
    expect(patienceSentence(code, 99_000)).toBeNull();
    expect(patienceSentence({ ...typed, failure: { code: "code-relay-unreached", args: {} } }, 99_000)).toBeNull();
    expect(patienceSentence({ ...code, step: "passing" }, 99_000)).toMatch(/get a new code/);
  });

  it("says of a text that it is one", () => {
    expect(stepSentence({ ...code, step: "passing" })).toMatch(/invitation/);
    expect(stepSentence({ ...code, group: null, step: "passing" })).toMatch(/text/);
    expect(stepSentence(code)).toBeNull();
  });
});
