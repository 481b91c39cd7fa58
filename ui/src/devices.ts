// The words for which devices are reachable, and for what waits for them. The client decides both.

import type { DeviceState, GroupView, MemberView, Reach } from "./bindings";
import { areHostsAway, connectionMood, connectionSentence, type Mood } from "./groups";
import { cleanName } from "./names";
import { formatAgo, formatList, t } from "./text";

/** More names than this are counted instead. */
export const NAMES_MAX = 2;

/** How long a message may take to leave before that is put into words, which would otherwise flicker. */
export const LEAVING_MS = 3_000;

export interface Headline {
  mood: Mood;
  sentence: string;
  /** When the only other computer was last heard. It changes every minute, so it isn't announced. */
  heard: string | null;
}

/** The line under a group's name: who is reachable, or else what is wrong with the relay. */
export function headline(group: GroupView, nowMs: number): Headline {
  const computers = computersOf(group);
  const [mood, sentence] = [connectionMood(group), connectionSentence(group)];
  if (computers.length === 0 || (mood !== "good" && !areHostsAway(group))) return { mood, sentence, heard: null };
  const [reachable, unreachable] = [withReach(computers, "reachable"), withReach(computers, "unreachable")];
  const parts = [listed("devices-reachable", reachable), listed("devices-unreachable", unreachable)].filter(
    (part) => part !== null,
  );
  const only = computers.length === 1 ? computers[0] : undefined;
  const args =
    only === undefined || only.lastHeardMs === null
      ? null
      : { name: cleanName(only.name), ago: formatAgo(only.lastHeardMs, nowMs) };
  if (parts.length === 0) return { mood, sentence, heard: args && t("devices-heard", args) };
  return {
    mood: reachable.length > 0 ? "good" : "waiting",
    sentence: parts.join(" · "),
    heard: args && t("devices-heard.short", args),
  };
}

/** What it takes for the waiting messages to reach the computers that are off; null if none wait for one. */
export function keepRunningSentence(group: GroupView): string | null {
  if (connectionMood(group) !== "good" && !areHostsAway(group)) return null;
  const awaited = withReach(computersOf(group), "unreachable").filter((one) => one.waitingHere > 0);
  return listed("devices-keep-running", awaited);
}

export function memberState(group: GroupView, member: MemberView): DeviceState | null {
  return computersOf(group).find((one) => one.member === member.id) ?? null;
}

/** Only a phone's own computer knows its state. Names can repeat, so `index` picks the phone. */
export function phoneState(group: GroupView, member: MemberView, index: number): DeviceState | null {
  const found = group.deviceStates?.devices.filter((one) => one.member === null)[index];
  return member.id === group.me.id && found !== undefined && found.name === member.phones[index] ? found : null;
}

export function reachLabel({ reach, lastHeardMs }: DeviceState, nowMs: number): string {
  if (reach === "reachable") return t("device-reachable");
  if (lastHeardMs === null) return t(reach === "unreachable" ? "device-unreachable" : "device-never-heard");
  return t(reach === "unreachable" ? "device-unreachable-heard" : "device-heard", {
    ago: formatAgo(lastHeardMs, nowMs),
  });
}

/** What a device has yet to get: messages, and news of a removal. */
export function waitingLabels({
  member,
  waiting: count,
  waitingHere: here,
  unconfirmedRemovals,
}: DeviceState): string[] {
  const labels = [];
  if (count > 0 && member === null) labels.push(t("phone-waiting", { count }));
  else if (count > 0 && here === 0) labels.push(t("device-waiting", { count }));
  else if (count > 0) labels.push(t(here === count ? "device-waiting.here" : "device-waiting.partly", { count, here }));
  const names = formatList(unconfirmedRemovals.map((name) => cleanName(name)));
  return unconfirmedRemovals.length === 0 ? labels : [...labels, t("device-removal-unconfirmed", { names })];
}

/** A text about some devices, which has the attribute `many` for a count in place of their names. */
function listed(key: string, devices: { name: string }[]): string | null {
  const count = devices.length;
  if (count > NAMES_MAX) return t(`${key}.many`, { count });
  return count === 0 ? null : t(key, { count, names: formatList(devices.map(({ name }) => cleanName(name))) });
}

function computersOf({ status, deviceStates }: GroupView): DeviceState[] {
  return status === "member" ? (deviceStates?.devices.filter((one) => one.member !== null) ?? []) : [];
}

function withReach(devices: DeviceState[], reach: Reach): DeviceState[] {
  return devices.filter((one) => one.reach === reach);
}
