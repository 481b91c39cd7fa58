import { describe, expect, it } from "vitest";
import type { GroupView, GroupRelayView, RelayChangeView } from "../bindings";
import { absentRelayOwner, connectionSentence } from "../groups";
import { withRelayChanges } from "../list/items";
import { sampleRelay, unreached } from "../samples/relays";
import { group } from "../samples/view";
import { invitationRelay, relayActions } from "./list";
import { relayChangeSentence, relayName, relayStatus } from "./words";

const founder = sampleRelay("Desktop", "member", { isHome: true, ...unreached });
const dropped = sampleRelay("Desktop", "member", { isHome: true, state: "dropped" });
const own = sampleRelay("Laptop", "thisComputer");
const attic = sampleRelay("Attic", "member");
const server = sampleRelay("relay.example.org", "server");
const change: RelayChangeView = { atMs: 0, kind: "added", by: "Attic", byIsMe: false, server: null };

const plain = (text: string) => text.replace(/[\u2068\u2069]/g, "");

function groupWith(relays: GroupRelayView[]): GroupView {
  return {
    ...group("one", "", []),
    relayIsHere: false,
    relayOwner: "Desktop",
    relays: { relays, oldMembers: [], standIn: "on" },
  };
}

describe("the header", () => {
  it.each([
    ["relay.example.org", [server, founder, attic]],
    ["Attic", [founder, own, attic]],
    ["this computer", [own, dropped]],
  ])("names one connected relay: %s", (name, relays) => {
    expect(plain(connectionSentence(groupWith(relays)))).toBe(`Connected through ${name}`);
  });

  it.each([
    ["Can’t reach Desktop", "Desktop", [founder, own]],
    ["Can’t reach the others. Retrying…", null, [founder, { ...attic, ...unreached }]],
    ["Can’t reach the others. Retrying…", null, [own, dropped]],
    ["This group has no relay left", null, [dropped]],
  ])("blames the founder only if the group depends on it: %s", (sentence, owner, relays) => {
    const offline = { ...groupWith(relays), ...unreached };
    expect([plain(connectionSentence(offline)), absentRelayOwner(offline)]).toEqual([sentence, owner]);
  });
});

describe("a listed relay", () => {
  it("offers only the actions that apply to it", () => {
    expect(relayActions(attic)).toEqual([]);
    expect(relayActions(server)).toEqual(["prefer", "retire"]);
    expect(relayActions({ ...server, state: "preferred" })).toEqual(["retire"]);
    expect(relayActions({ ...server, state: "retired" })).toEqual(["prefer"]);
    expect(relayActions({ ...server, needsApproval: true })).toEqual(["approve", "retire"]);
    expect(relayActions({ ...server, needsApproval: true, state: "dropped" })).toEqual([]);
  });

  it("is reachable or not if it is a computer, and connected or not if it is a server", () => {
    const words = [attic, server].flatMap((relay) => [relay, { ...relay, ...unreached }].map(relayStatus));
    expect(words).toEqual(["Reachable now", "Not reachable", "Connected", "No connection"]);
  });

  it("asks for approval if its computer is on, at another address", () => {
    expect(relayStatus({ ...attic, ...unreached, suggestsApproval: true })).toBe("Needs your approval");
  });

  it("keeps the end of a long name", () => {
    const name = `relay.example.org.${"a".repeat(60)}.example.net`;
    expect(relayName({ ...server, name })).toBe(name);
  });

  it("is recognised in the invitation while the founder is off", () => {
    const pairing = { link: `trueseal://${attic.key}@192.168.178.40`, qrSvg: "", expiresAtMs: 0, requests: [] };
    expect(invitationRelay({ ...groupWith([founder, own, attic]), pairing })).toBe(attic);
  });
});

describe("a change of relays", () => {
  it.each(["added", "preferred", "retired"] as const)("names the member and the server: %s", (kind) => {
    expect(relayChangeSentence({ ...change, kind })).toContain("Attic");
    expect(relayChangeSentence({ ...change, kind, server: "example.org" })).toMatch(/(?=.*Attic)(?=.*example\.org)/);
  });

  it("keeps its order among the other events, and is cleared with the messages", () => {
    const removal = {
      ...change,
      atMs: 3,
      kind: "removed",
      version: 2,
      who: "Desktop",
      whoIsMe: false,
      otherName: null,
      number: null,
      isWarning: false,
    } as const;
    const newestFirst = [
      { ...change, atMs: 3, kind: "retired" },
      { ...change, atMs: 2, kind: "preferred" },
      { ...change, atMs: 2 },
      { ...change, atMs: 1 },
    ] as const;
    expect(withRelayChanges([removal], newestFirst, 1).map(({ kind }) => kind)).toEqual([
      "added",
      "preferred",
      "removed",
      "retired",
    ]);
  });
});
