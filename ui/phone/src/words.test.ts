import { describe, expect, it } from "vitest";
import { UNCONFIRMED_MS } from "./link/limit";
import type { LinkStatus, LinkTrouble } from "./link/step";
import { EMPTY_VIEW } from "./shell/view";
import { type Line, linkLine, unfetchedLine } from "./words";

const well: LinkStatus = { isConnected: true, trouble: null, blockedSinceMs: null, retryAtMs: null, unconfirmedSinceMs: null, lost: false, newerPeer: false, lastContactMs: 0, skipped: 0 };
const troubles: LinkTrouble[] = ["busy", "misbehaves", "notUnderstood", "refusedAddress", "unreachable", "wrongToken"];
const line = (status: Partial<LinkStatus>, nowMs = 1, clockAheadMs = 0): Line | null => linkLine({ ...EMPTY_VIEW, status: { ...well, ...status }, clockAheadMs }, "Study", "192.0.2.1", true, nowMs);

describe("the line about the link", () => {
  it("is none when all is well, and another one for each that isn't", () => {
    expect(line({})).toBeNull();
    const offline = linkLine({ ...EMPTY_VIEW, status: { ...well, isConnected: false } }, "Study", "192.0.2.1", false, 1);
    const all = [
      offline,
      ...troubles.map((trouble) => line({ trouble })),
      line({ lost: true }),
      line({ isConnected: false }),
      line({ unconfirmedSinceMs: 1 }),
      line({ unconfirmedSinceMs: 1 }, 1 + UNCONFIRMED_MS),
      line({ blockedSinceMs: 1 }),
      line({ newerPeer: true }),
      line({ skipped: 1 }),
      line({ skipped: 16 }),
      line({}, 1, 366 * 86_400_000),
      line({}, 1, -366 * 86_400_000),
    ].map((one) => one?.text);
    expect(all).not.toContain(undefined);
    expect(new Set(all).size).toBe(all.length);
  });

  it.each([
    ["stored", 29_999, false],
    ["stored", 30_000, true],
    ["waiting", 30_000, false],
    ["received", 30_000, false],
    ["failed", 30_000, false],
  ] as const)("mentions the lock for a message that is %s after %i ms: %s", (state, ageMs, expected) => {
    const message = { id: "a", order: 0, group: "home", text: "milk", atMs: 1_000, state, reason: null };
    expect(unfetchedLine([message], "Study", 1_000 + ageMs)?.text.includes("unlocked") ?? false).toBe(expected);
  });

  it("offers to unpair where nothing else helps: another's mailbox, a lost link, a week without a sign", () => {
    const offers = [line({ trouble: "wrongToken" }), line({ lost: true }), line({ unconfirmedSinceMs: 1 }, UNCONFIRMED_MS), line({ unconfirmedSinceMs: 1 }, 1 + UNCONFIRMED_MS), line({ blockedSinceMs: 1 })];
    expect(offers.map((one) => one?.action)).toEqual(["unpair", "unpair", null, "unpair", "retry"]);
  });
});
