// Which of a group's devices have forward secrecy with this computer, and the words for that.

import type { DeviceProtection, GroupJson, MemberView, ProtectionState } from "./bindings";
import { formatDate, t } from "./text";

export type Protection = Pick<DeviceProtection, "state" | "sinceMs" | "silentSinceMs">;

const UNKNOWN: Protection = { state: "unknown", sinceMs: null };

const stateKeys: Record<ProtectionState, string> = {
  protected: "protection-on",
  waiting: "protection-waiting",
  tooOld: "protection-too-old",
  unconfirmed: "protection-unconfirmed",
  off: "protection-off",
  unknown: "protection-unknown",
};

/** Null for this computer, and in a group in which no messages travel. */
export function memberProtection(group: GroupJson, member: MemberView): Protection | null {
  if (member.id === group.me.id || group.status !== "member") return null;
  return group.protection?.find((one) => one.member === member.id) ?? UNKNOWN;
}

/** Only a phone's own computer knows its protection. Names can repeat, so `index` picks the phone. */
export function phoneProtection(group: GroupJson, member: MemberView, index: number): Protection {
  if (member.id !== group.me.id) return UNKNOWN;
  const found = group.protection?.filter((one) => one.phone !== null)[index];
  return found !== undefined && found.phone === member.phones[index] ? found : UNKNOWN;
}

/** The state in a few words. */
export function protectionLabel({ state, sinceMs, silentSinceMs }: Protection): string {
  if (silentSinceMs !== undefined) return t("protection-silent", { date: formatDate(silentSinceMs) });
  return t(stateKeys[state], { date: sinceMs === null ? "" : formatDate(sinceMs) });
}

/** What the state means for this kind of device, and what to do about it. */
export function protectionReason({ state, silentSinceMs }: Protection, device: "computer" | "phone"): string {
  if (silentSinceMs !== undefined) return t("protection-silent.why");
  return t(`${stateKeys[state]}.why`, { device });
}
