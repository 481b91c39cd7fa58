// Which of a group's devices lack forward secrecy with this computer, and the words for that.

import type { DeviceProtection, GroupView, MemberView, ProtectionState } from "./bindings";
import { formatDate, t } from "./text";

type Missing = Exclude<ProtectionState, "protected" | "unknown">;

/** Why a device lacks forward secrecy. Nothing is said where it has it, or where that isn't known. */
export type Protection = { state: Missing; sinceMs: number | null } | { state: "silent"; sinceMs: number };

const stateKeys: Record<Protection["state"], string> = {
  waiting: "protection-waiting",
  tooOld: "protection-too-old",
  unconfirmed: "protection-unconfirmed",
  silent: "protection-silent",
};

/** Null for this computer, and in a group in which no messages travel. */
export function memberProtection(group: GroupView, member: MemberView): Protection | null {
  if (member.id === group.me.id || group.status !== "member") return null;
  return missing(group.protection?.find((one) => one.member === member.id));
}

/** Only a phone's own computer knows its protection. Names can repeat, so `index` picks the phone. */
export function phoneProtection(group: GroupView, member: MemberView, index: number): Protection | null {
  const found = group.protection?.filter((one) => one.phone !== null)[index];
  return member.id === group.me.id && found?.phone === member.phones[index] ? missing(found) : null;
}

function missing(device: DeviceProtection | undefined): Protection | null {
  if (device === undefined) return null;
  const { state, sinceMs, silentSinceMs } = device;
  if (silentSinceMs !== undefined) return { state: "silent", sinceMs: silentSinceMs };
  return state === "protected" || state === "unknown" ? null : { state, sinceMs };
}

/** The state in a few words. */
export function protectionLabel({ state, sinceMs }: Protection): string {
  return t(stateKeys[state], { date: sinceMs === null ? "" : formatDate(sinceMs) });
}

/** What the state means for this kind of device, and what to do about it. */
export function protectionReason({ state }: Protection, device: "computer" | "phone"): string {
  return t(`${stateKeys[state]}.why`, { device });
}
