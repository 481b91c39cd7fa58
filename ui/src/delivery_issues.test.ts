import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { issueKey, issueText, missingText } from "./delivery_issues";

const engine = readFileSync(fileURLToPath(new URL("../../engine/src/core/group/issue.rs", import.meta.url)), "utf8");
const codes = [...(/CODES[^=]*= \[([^\]]*)\]/.exec(engine)?.[1] ?? "").matchAll(/"([\w.]+)"/g)].map((hit) => hit[1] ?? "");

describe("delivery issues", () => {
  it("have words of their own for each code of the engine", () => {
    expect(codes.length).toBeGreaterThanOrEqual(14);
    const keys = codes.map(issueKey);
    expect(keys).not.toContain("issues-unknown");
    expect(new Set(keys).size).toBe(codes.length);
    expect(issueKey("sendFailed.tooLarge")).toBe("issue-send-failed-too-large");
  });

  it("say three things, also about one that this version doesn't know", () => {
    for (const code of [...codes, "ofTheFuture"]) {
      const text = issueText({ code, args: { max: 3 } });
      for (const part of [text.what, text.why, text.action]) expect(part.length).toBeGreaterThan(8);
    }
  });

  it("point to the clocks if the newest junk was too old", () => {
    expect(issueText({ code: "junk", args: { count: 2, newest: "unreadable.expired" } }).action).toContain("Check both clocks");
  });

  it("count junk in one entry that doesn't ask for an update", () => {
    const { what, why, action } = issueText({ code: "junk", args: { count: 6325 } });
    expect(what).toBe("6,325 unreadable messages were ignored");
    expect(why + action).not.toMatch(/update/i);
  });

  it("count the messages that wait for an update", () => {
    const what = (count: number): string => issueText({ code: "heldForUpgrade", args: { count } }).what;
    expect([what(1), what(3)]).toEqual(["A message is waiting for an update", "3 messages are waiting for an update"]);
  });

  it("name the span from which messages may be missing, if there is one", () => {
    const from = new Date(2026, 1, 3, 12).getTime();
    const until = new Date(2026, 2, 4, 12).getTime();
    const text = missingText({ args: { missingFrom: from, missingUntil: until } });
    expect(text).toMatch(/3.*4/);
    expect(missingText({ args: {} })).toBeNull();
  });
});
