// Sample lists of relays: ?scene=relays, and relays:founder-off, :unreached, :question and :removal.

import type { GroupJson, GroupRelayKind, GroupRelayView } from "../bindings";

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
export function sampleRelays(detail = ""): Partial<GroupJson> {
  const founder = sampleRelay("Desktop", "member", { isHome: true });
  const own = sampleRelay("Laptop", "thisComputer");
  const server = sampleRelay("relay.example.org", "server", { state: "preferred", addedBy: "Desktop" });
  const lists: Record<string, GroupRelayView[]> = {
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
