import { describe, expect, it } from "vitest";
import { nameProblem } from "./name_problem";

describe("nameProblem", () => {
  it.each(["Laptop", " 小伟 ", "🍅", "x".repeat(64), "ä".repeat(32)])("accepts %j", (name) => {
    expect(nameProblem(name)).toBeNull();
  });

  it.each(["", "  "])("asks for a name in place of %j", (name) => {
    expect(nameProblem(name)).toBe("Enter a name.");
  });

  it.each(["\u200b", "\u202e\u2066", "\u0301"])("refuses the invisible name %j", (name) => {
    expect(nameProblem(name)).toContain("visible character");
  });

  it("reports the excess in characters, not bytes", () => {
    expect(nameProblem("ä".repeat(33))).toBe("This name is 1 character too long.");
    expect(nameProblem("🍅".repeat(19))).toMatch(/\D3\D+characters too long/);
  });

  it("measures the composed form", () => {
    expect(nameProblem("a\u0308".repeat(32))).toBeNull();
  });
});
