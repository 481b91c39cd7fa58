// Sample states of forward secrecy. The group "Family" has every state that the app can show.

import type { DeviceProtection, GroupView, ProtectionState } from "../bindings";

const UNCONFIRMED_FOR_MS = 3 * 86_400_000;

const states: Record<string, ProtectionState> = { jonas: "waiting", amira: "unconfirmed", long: "tooOld" };

export function sampleProtection({ me, members }: GroupView): DeviceProtection[] {
  const computers = members.map(({ id }): DeviceProtection => {
    const state = states[id] ?? "protected";
    return {
      member: id,
      phone: null,
      state,
      sinceMs: state === "unconfirmed" ? Date.now() - UNCONFIRMED_FOR_MS : null,
    };
  });
  const phones = me.phones.map((phone): DeviceProtection => ({
    member: null,
    phone,
    state: "protected",
    sinceMs: null,
  }));
  return [...computers, ...phones];
}
