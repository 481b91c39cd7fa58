// Sample lists of relays: ?scene=relays, and relays:founder-off, :unreached, :approval, :question and :removal.

import type { GroupDiagnosis, GroupView, GroupRelayKind, GroupRelayView } from "../bindings";
import { isServing } from "../relays/list";
import { plainCause } from "./relay_test";

export const unreached = { connection: { state: "disconnected", reason: "noAnswer" } } as const;

export function sampleRelay(name: string, kind: GroupRelayKind, change: Partial<GroupRelayView> = {}): GroupRelayView {
  return {
    key: `key-of-${name}`,
    name,
    kind,
    state: "active",
    address: `trueseal://key-of-${name}@${name}:7700`,
    addedBy: null,
    isHome: false,
    needsApproval: false,
    connection: { state: "connected", reason: null },
    error: null,
    rejection: null,
    ...change,
  };
}

/** Turns a group into one that Desktop founded. */
export function sampleRelays(detail = ""): Partial<GroupView> {
  const founder = sampleRelay("Desktop", "member", { isHome: true });
  const own = sampleRelay("Laptop", "thisComputer");
  const server = sampleRelay("relay.example.org", "server", { state: "preferred", addedBy: "Desktop" });
  const attic = sampleRelay("Attic", "member", {
    ...unreached,
    needsApproval: true,
    suggestsApproval: true,
    unapproved: [
      "trueseal://key-of-Attic@192.168.178.40:7700?push=7701",
      "trueseal://key-of-Attic@[fd7a:115c:a1e0::7]:40112?push=40113",
    ],
  });
  const lists: Record<string, GroupRelayView[]> = {
    approval: [founder, own, attic],
    "founder-off": [{ ...founder, ...unreached }, own],
    question: [founder],
    removal: [server, founder],
    unreached: [{ ...server, ...unreached }, { ...founder, ...unreached }, own],
  };
  const relays = lists[detail] ?? [
    server,
    sampleRelay("nas.example.net", "server", { ...unreached, addedBy: "Desktop", needsApproval: true }),
    { ...founder, ...unreached },
    own,
    sampleRelay("old.example.com", "server", { ...unreached, state: "retired", addedBy: "Laptop" }),
  ];
  return {
    relayIsHere: false,
    relayOwner: "Desktop",
    relays: { relays, oldMembers: ["Pixel 9"], standIn: relays.includes(own) ? "on" : "off" },
    ...(detail === "unreached" ? unreached : {}),
    ...(detail === "question" ? { standInOffer: { host: "Desktop" } } : {}),
  };
}

/** A test in which only Desktop's relay is reached by everybody. */
export function sampleDiagnosis(relays: GroupRelayView[]): GroupDiagnosis {
  const commands = [{ system: "linux", command: "sudo ufw allow 7700,7701,7703/tcp" }];
  const tested = relays.filter(isServing).map((relay) => {
    if (relay.connection.state !== "connected") {
      return {
        relay,
        cause: plainCause(relay.needsApproval ? "needsApproval" : "relayOff"),
        reachedBy: [],
        missedBy: [],
      };
    }
    if (relay.kind !== "thisComputer")
      return { relay, cause: null, reachedBy: ["Laptop", "Desktop", "Attic"], missedBy: [] };
    return {
      relay,
      cause: { ...plainCause("missed"), commands },
      reachedBy: ["Laptop", "Desktop"],
      missedBy: ["Attic"],
    };
  });
  const outages = [
    { off: "Desktop", talking: [], cutOff: ["Laptop", "Attic"], isCertain: true },
    { off: "Laptop", talking: [["Desktop", "Attic"]], cutOff: [], isCertain: true },
  ];
  return { relays: tested, silent: ["Pixel 9"], outages };
}
