// How a group is called and what is said about its connection, in one sentence each.

import type { ConnectionView } from "./bindings/ConnectionView";
import type { ConnectReason } from "./bindings/ConnectReason";
import type { GroupView } from "./bindings/GroupView";
import type { StatusReason } from "./bindings/StatusReason";
import { isJoining } from "./joining";
import { cleanName } from "./names";
import { dependsOnHome, isServing, listedRelays, relayInUse } from "./relays/list";
import { type ErrorText, errorText, formatSpan, t } from "./text";

const GROUP_NAME_SIGNS_MAX = 128;

const reasonKeys: Record<ConnectReason, string> = {
  nameNotFound: "connection-name-not-found",
  noAnswer: "connection-no-answer",
  noRelay: "connection-no-relay",
  lost: "connection-lost",
  refused: "connection-refused",
  somethingElse: "connection-something-else",
  unavailable: "connection-unavailable",
  wrongKey: "connection-wrong-key",
};

const endedKeys: Record<StatusReason, string> = {
  admissionVoid: "status-admission-void",
  created: "status-not-joined",
  destroyed: "status-destroyed",
  groupFull: "status-group-full",
  joined: "status-not-joined",
  left: "status-left",
  removed: "status-removed",
  restored: "status-restored",
  separated: "status-separated",
  storeReset: "status-store-reset",
};

/** The same in the list, where there is room for two or three words. */
const endedShortKeys: Record<StatusReason, string> = {
  admissionVoid: "status-short-admission-void",
  created: "status-short-not-joined",
  destroyed: "status-short-destroyed",
  groupFull: "status-short-group-full",
  joined: "status-short-not-joined",
  left: "status-short-left",
  removed: "status-short-removed",
  restored: "status-short-restored",
  separated: "status-short-separated",
  storeReset: "status-short-store-reset",
};

const endedAboutKeys: Record<StatusReason, string> = {
  admissionVoid: "ended-about-admission-void",
  created: "ended-about",
  destroyed: "ended-about-destroyed",
  groupFull: "ended-about-group-full",
  joined: "ended-about",
  left: "ended-about-left",
  removed: "ended-about-removed",
  restored: "ended-about-restored",
  separated: "ended-about-separated",
  storeReset: "ended-about-store-reset",
};

/** The group's name, or what it is called until it has one. */
export function groupName(group: GroupView): string {
  const name = cleanName(group.name, GROUP_NAME_SIGNS_MAX);
  if (name !== "") return name;
  const others = group.members.filter((member) => !member.isMe).map((member) => cleanName(member.name));
  return others.length > 0 ? others.join(", ") : t("group-unnamed");
}

/** Whether a device can be brought into the group: also into one that is still empty. */
export function canPair(group: GroupView): boolean {
  return group.status === "member" || group.status === "new";
}

/** Whether the group has ended on this device, but may go on elsewhere. */
export function canRejoin(group: GroupView): boolean {
  return group.status === "notJoined" && group.statusReason !== "destroyed";
}

/** The other member whose app runs the relay, if the relay seems to be off. */
export function absentRelayOwner(group: GroupView): string | null {
  const { relayOwner, connection } = group;
  return seemsOff(connection) && relayOwner !== null && dependsOnHome(group) ? cleanName(relayOwner) : null;
}

/** Whether a group lacks a connection only because the computers that run its relays are off, which is normal. */
export function areHostsAway(group: GroupView): boolean {
  if (group.status !== "member" || group.relayIsHere || group.connection.state === "connected" || pathBlocked(group) !== null) return false;
  const isAway = (connection: ConnectionView): boolean => connection.state === "connecting" || seemsOff(connection);
  if (dependsOnHome(group)) return group.relayOwner !== null && isAway(group.connection);
  const others = listedRelays(group).filter((relay) => isServing(relay) && relay.kind !== "thisComputer");
  return others.length > 0 && others.every(({ kind, address, connection }) => kind === "member" && (address === null || isAway(connection)));
}

function seemsOff({ reason }: ConnectionView): boolean {
  // Another key means that another computer has been given its address.
  return reason !== null && ["refused", "noAnswer", "lost", "wrongKey"].includes(reason);
}

/** Whether something can be written: also where it is only kept, because nobody else is there yet. */
export function canWrite(group: GroupView): boolean {
  return canPair(group);
}

/** Whether a sentence about the connection is good news, a wait or a trouble. */
export type Mood = "good" | "waiting" | "trouble" | "ended";

export function connectionMood(group: GroupView): Mood {
  if (group.status === "notJoined") return "ended";
  const { state } = group.connection;
  if (state === "connected") return "good";
  return state === "connecting" ? "waiting" : "trouble";
}

/** Where the group stands with its relay, in one sentence. */
export function connectionSentence(group: GroupView): string {
  if (group.status === "notJoined") return t(endedKey(group.statusReason));
  if (group.status === "leaving") return t("status-leaving");
  if (group.status === "destroying") return t("status-destroying");
  const relay = homeName(group);
  const { state } = group.connection;
  if (state === "connected") return t("connection-connected", { relay: connectedName(group) });
  if (state === "connecting") return dependsOnHome(group) ? t("connection-connecting", { relay }) : t("connection-short-connecting");
  return pathBlocked(group)?.what ?? t(troubleKey(group), { relay });
}

function homeName(group: GroupView): string {
  return group.relayIsHere ? t("relay-here") : cleanName(group.relayOwner ?? "") || group.relayHost;
}

/** One relay's name, however many are connected. The Relay panel lists them all. */
function connectedName(group: GroupView): string {
  const relay = relayInUse(group);
  if (relay === undefined) return homeName(group);
  return relay.kind === "thisComputer" ? t("relay-here") : cleanName(relay.name);
}

/** What can be done about a relay that isn't reached; null where nothing is wrong. */
export function connectionAction(group: GroupView): string | null {
  const blocked = pathBlocked(group);
  if (blocked !== null) return `${blocked.why ?? ""} ${blocked.action ?? ""}`;
  return connectionMood(group) === "trouble" ? t(`${troubleKey(group)}.action`, { relay: absentRelayOwner(group) ?? "" }) : null;
}

/** What a proxy or a reverse proxy does wrong, if that is why the relay isn't reached. */
export function pathBlocked({ connectionError: error, status }: GroupView): ErrorText | null {
  return error?.code === "path-blocked" && status !== "notJoined" ? errorText(error) : null;
}

function troubleKey(group: GroupView): string {
  const { connection: { state, reason }, relayIsHere } = group;
  if (!dependsOnHome(group)) return listedRelays(group).some(isServing) ? "connection-none-reached" : "connection-none-left";
  if (absentRelayOwner(group) !== null) return "connection-owner-absent";
  if (state === "unsupported") return "connection-unsupported";
  if (relayIsHere && (reason === "refused" || reason === "lost")) return "connection-refused-here";
  return reason === null ? "connection-disconnected" : reasonKeys[reason];
}

function endedKey(reason: GroupView["statusReason"]): string {
  return reason === null ? "status-not-joined" : endedKeys[reason];
}

/** The line under a group's name in the list: only trouble is worth more than its size. */
export function groupLine(group: GroupView): string {
  if (group.join?.progress === "refused") return t("status-short-refused");
  if (isJoining(group)) return t("status-joining");
  if (group.status === "leaving") return t("status-short-leaving");
  if (group.status === "destroying") return t("status-short-destroying");
  if (group.status === "notJoined") return t(endedShortKeys[group.statusReason ?? "joined"]);
  const { state } = group.connection;
  if (state === "connected" || areHostsAway(group)) return t("group-devices", { count: deviceCount(group) });
  if (state === "connecting") return t("connection-short-connecting");
  return t(state === "unsupported" ? "connection-short-unsupported" : "connection-short-none");
}

/** The newest message, which the list shows in place of {@link groupLine} while all is well. */
export function lastMessageLine(group: GroupView): { author: string | null; text: string } | null {
  const { lastMessage } = group;
  if (lastMessage === null || !canWrite(group) || isJoining(group)) return null;
  if (connectionMood(group) !== "good" && !areHostsAway(group)) return null;
  const { author, excerpt } = lastMessage;
  const text = excerpt ?? t("message-unknown");
  // Only the admitter vouches for the author of a passed-on message.
  if (group.lastPassedOnBy !== undefined) return { author: t("message-passed-on", { name: cleanName(group.lastPassedOnBy) }), text };
  return { author: author === null ? null : cleanName(author), text };
}

/** How many members there are, this device included. */
export function memberCount(group: GroupView): number {
  return group.members.filter((member) => !member.isMe).length + 1;
}

/** How many members and phones there are. */
export function deviceCount(group: GroupView): number {
  const members = [group.me, ...group.members.filter((member) => !member.isMe)];
  return members.reduce((count, member) => count + 1 + member.phones.length, 0);
}

/** How many devices a group can hold. */
export const MEMBERS_MAX = 32;

/** By how much this computer's clock is off, in words; null where it isn't known to be. */
export function clockSentence(group: GroupView): string | null {
  const { clockOffMs } = group;
  if (clockOffMs === null) return null;
  return t(clockOffMs > 0 ? "clock-ahead" : "clock-behind", { span: formatSpan(clockOffMs) });
}

/** What is said above the place where nothing can be written any more. */
export function endedSentence(group: GroupView): string {
  if (group.status === "leaving") return t("ended-about-leaving");
  if (group.status === "destroying") return t("ended-about-destroying");
  return t(endedAboutKeys[group.statusReason ?? "joined"]);
}

/** How many messages weren't read on this computer, with those from its own phones. */
export function unreadCount({ unread, unreadFromPhones = 0 }: GroupView): number {
  return unread + unreadFromPhones;
}

/** The position before the first of those. */
export function readUpTo({ readPosition, firstUnreadFromPhones = Infinity }: GroupView): number {
  return Math.min(readPosition, firstUnreadFromPhones - 1);
}
