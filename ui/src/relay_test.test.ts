import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { causeCommands, stepResult, stepTrouble, testSummary } from "./relay_test";
import { plainCause, testStates } from "./samples/relay_test";

const read = (path: string): string => readFileSync(fileURLToPath(new URL(`../../engine/src/${path}`, import.meta.url)), "utf8");

/** The stable names that an enum of the engine has for its failures. */
function codesOf(path: string, name: string): string[] {
  const body = read(path).split(`impl ${name} {`)[1]?.split("\n}")[0] ?? "";
  return [...body.matchAll(/=> "(\w+)"/g)].map((hit) => hit[1] ?? "");
}

describe("the test of a relay", () => {
  it("has words of its own for each failure of the engine", () => {
    const codes = [...codesOf("core/status.rs", "ConnectFailure"), ...codesOf("core/discovery/diagnosis.rs", "RelayStepFailure")]
      // The two that can't come up in a test, which has a relay and no handler.
      .filter((code) => code !== "noRelay" && code !== "noHandler");
    expect(codes.length).toBeGreaterThanOrEqual(14);
    const texts = codes.map((code) => stepTrouble({ name: "push", state: "failed", ms: 1, code, cause: null }));
    expect(new Set(texts.map((text) => text?.why)).size).toBe(codes.length);
    for (const text of texts) expect((text?.action ?? "").length).toBeGreaterThan(8);
  });

  it("says where it stopped, skips the rest, and has words for a code of the future", () => {
    const last = testStates(1, "key", "ofTheFuture").at(-1);
    expect(last?.done).toBe(true);
    expect(last?.steps.map(({ state }) => state)).toEqual(["ok", "ok", "ok", "ok", "failed", "skipped", "skipped", "skipped", "skipped", "skipped"]);
    expect(last && testSummary(last)).toContain("Check key");
    const failed = last?.steps[4];
    expect(failed && stepTrouble({ ...failed, cause: null })?.why).toBe("This step did not succeed");
  });

  it("tells how long a step took, where it took any time", () => {
    const plain = (text: string): string => text.replace(/[\u2066-\u2069]/g, "");
    const step = { name: "push", state: "ok", ms: 48, code: null, cause: null } as const;
    expect(plain(stepResult(step))).toBe("OK, 48 ms");
    expect(plain(stepResult({ ...step, state: "skipped", ms: null }))).toBe("skipped");
  });

  it("has words of its own, and something to do, for each cause of the engine", () => {
    const codes = codesOf("core/discovery/diagnosis/cause.rs", "Cause").filter((code) => !["here", "relay"].includes(code));
    expect(codes.length).toBe(21);
    const texts = codes.map((code) => stepTrouble({ name: "push", state: "failed", ms: 1, code: "noAnswer", cause: plainCause(code) }));
    expect(new Set(texts.map((text) => text?.why)).size).toBe(codes.length);
    for (const text of texts) expect((text?.action ?? "").length).toBeGreaterThan(8);
  });

  it("says how far clocks are apart, which program answers, and where a command belongs", () => {
    const plain = (text: string | undefined): string => (text ?? "").replace(/[\u2066-\u2069]/g, "");
    const why = (cause: object): string => plain(stepTrouble({ name: "clock", state: "failed", ms: 1, code: null, cause: { ...plainCause("clockOff"), ...cause } })?.why);
    expect(why({ clockAheadMinutes: -525_600, clockOf: "here" })).toBe("This computer’s clock is 365 days behind");
    expect(why({ clockAheadMinutes: 61, clockOf: "either" })).toContain("1 hour ahead of the relay’s");
    expect(why({ code: "otherProgram", door: "push", program: "ssh" })).toContain("SSH server");
    const at = causeCommands({ ...plainCause("firewall"), atRelay: true, commands: [{ system: "macos", command: "x" }] });
    expect(at.map(({ where }) => plain(where))).toEqual(["On the relay’s computer, macOS"]);
    expect(causeCommands(null)).toEqual([]);
  });

  it("names the member whose app runs the relay, and offers no server commands for it", () => {
    const cause = { ...plainCause("relayOff"), commands: [{ system: "linux", command: "x" }] };
    const trouble = stepTrouble({ name: "connect", state: "failed", ms: 1, code: "refused", cause }, "Desktop");
    expect(trouble?.action).toMatch(/^Open Sealpost on .Desktop/);
    expect(causeCommands(cause, "Desktop")).toEqual([]);
    expect(causeCommands(cause)).toHaveLength(1);
  });
});
