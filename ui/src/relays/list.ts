// Which of a group's relays the window names, and what it offers for each. Pure.
// The home relay is the one that `relayHost`, `relayIsHere` and `relayOwner` describe.

import type { GroupView, GroupRelayView } from "../bindings";

export type RelayAction = "approve" | "prefer" | "retire";

/** The relays to list, in order of preference. None if there is only the home relay, with nothing to decide. */
export function listedRelays(group: GroupView): GroupRelayView[] {
  const relays = group.relays?.relays ?? [];
  return relays.every((relay) => relay.isHome && isServing(relay) && !isApprovable(relay)) ? [] : relays;
}

/** Whether a relay is missing and has addresses that this device may not try yet. */
function isApprovable(relay: GroupRelayView): boolean {
  const isMissing = isServing(relay) && relay.connection.state !== "connected";
  return relay.needsApproval || (isMissing && relay.unapproved !== undefined);
}

/** Whether the group depends on members' computers, or has several relays. */
export function isWorthDiagnosing(group: GroupView): boolean {
  const relays = group.relays?.relays.filter(isServing) ?? [];
  return group.members.length > 0 && (relays.length > 1 || relays.some(({ kind }) => kind !== "server"));
}

/** Whether the group uses a relay routinely. */
export function isServing({ state }: GroupRelayView): boolean {
  return state === "preferred" || state === "active";
}

/** This computer always reaches its own relay, which doesn't mean that another member does. */
function isOwnStandIn({ kind, isHome }: GroupRelayView): boolean {
  return kind === "thisComputer" && !isHome;
}

/** The listed relay that the header names while the group is connected. */
export function relayInUse(group: GroupView): GroupRelayView | undefined {
  const connected = listedRelays(group).filter(
    ({ connection, state }) => connection.state === "connected" && state !== "dropped",
  );
  return connected.find((relay) => !isOwnStandIn(relay)) ?? connected[0];
}

/** Whether a missing connection can be explained by the home relay alone. */
export function dependsOnHome(group: GroupView): boolean {
  const relays = listedRelays(group).filter((relay) => !isOwnStandIn(relay));
  return relays.every((relay) => relay.isHome === isServing(relay));
}

/** The listed relay that the open invitation names. */
export function invitationRelay(group: GroupView): GroupRelayView | undefined {
  return listedRelays(group).find(({ key }) => group.pairing?.link.includes(key));
}

/** What any member can do to a relay. A member's relay is switched on that computer only. */
export function relayActions(relay: GroupRelayView): RelayAction[] {
  if (relay.state === "dropped") return [];
  const actions: RelayAction[] = isApprovable(relay) ? ["approve"] : [];
  if (relay.kind !== "server") return actions;
  if (relay.state !== "preferred" && !relay.needsApproval) actions.push("prefer");
  if (isServing(relay)) actions.push("retire");
  return actions;
}
