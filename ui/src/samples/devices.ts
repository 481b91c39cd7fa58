// Sample states of a group's devices.

import type { DeviceState, DeviceStates, GroupView, Reach } from "../bindings";

const HOUR_MS = 3_600_000;

export function deviceState(
  member: string | null,
  name: string,
  reach: Reach,
  more: Partial<DeviceState> = {},
): DeviceState {
  const lastHeardMs = reach === "reachable" ? null : Date.now() - 2 * HOUR_MS;
  return { member, name, reach, lastHeardMs, waiting: 0, waitingHere: 0, unconfirmedRemovals: [], ...more };
}

/** In the scene `away`, messages and a removal wait for the computers that are off. */
export function sampleDeviceStates(group: GroupView, scene: string | undefined): DeviceStates {
  const isAway = scene === "away" || scene === "owner-absent";
  const waits = isAway ? { waiting: 2, waitingHere: 2, unconfirmedRemovals: ["Old laptop"] } : {};
  const computers = group.members.map(({ id, name }, index) => {
    if (scene === "relays") return deviceState(id, name, "unknown");
    if (group.connection.state !== "connected" || (isAway && index > 0))
      return deviceState(id, name, "unreachable", waits);
    return deviceState(id, name, group.relayIsHere ? "reachable" : "unknown");
  });
  const phones = group.me.phones.map((name) => deviceState(null, name, "unknown"));
  return { devices: [...computers, ...phones], waitingHere: Math.max(0, ...computers.map((one) => one.waitingHere)) };
}
