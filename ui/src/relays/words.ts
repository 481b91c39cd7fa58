// The texts for a group's relays and their changes.

import type { GroupRelayView, Outage, RelayChangeKind, RelayChangeView, RelayDiagnosis } from "../bindings";
import { nameForm } from "../history";
import { cleanName } from "../names";
import { rejectionText } from "../rejections";
import { formatList, t } from "../text";

/** The longest DNS name. A server's name is never cut, because its end says whose it is. */
const SERVER_NAME_SIGNS_MAX = 253;

const unusedKeys = { dropped: "relays-dropped", retired: "relays-retired", spare: "relays-spare" } as const;
const connectionKeys = {
  connected: "relays-connected",
  connecting: "connection-short-connecting",
  disconnected: "connection-short-none",
  unsupported: "connection-short-unsupported",
} as const;
/** A member's relay is as reachable as its computer, and is described like one. */
const memberKeys = { ...connectionKeys, connected: "device-reachable", disconnected: "device-unreachable" } as const;
const changeKeys: Record<RelayChangeKind, string> = {
  added: "relays-history-added",
  preferred: "relays-history-preferred",
  retired: "relays-history-retired",
};

export function relayName({ kind, name }: GroupRelayView): string {
  return kind === "thisComputer" ? t("relays-this-computer") : cleanName(name, SERVER_NAME_SIGNS_MAX);
}

/** Whether this device uses a relay, or why not. */
export function relayStatus(relay: GroupRelayView): string {
  const { kind, state, needsApproval, suggestsApproval, rejection, connection } = relay;
  if (state !== "preferred" && state !== "active") return t(unusedKeys[state]);
  if (needsApproval || suggestsApproval === true) return t("relays-needs-approval");
  if (rejection !== null) return rejectionText(rejection, null);
  return t((kind === "member" ? memberKeys : connectionKeys)[connection.state]);
}

export function relayChangeSentence({ kind, by, byIsMe, server }: RelayChangeView): string {
  const args = { by: cleanName(by) || t("relays-history-unknown"), actor: nameForm(by, byIsMe) };
  if (server === null) return t(`${changeKeys[kind]}.member`, args);
  return t(changeKeys[kind], { ...args, server: cleanName(server, SERVER_NAME_SIGNS_MAX) });
}

/** Which computers reach a relay. */
export function reachSentence({ reachedBy, missedBy }: RelayDiagnosis): string {
  if (reachedBy.length === 0) return t("diagnosis-unreached");
  const reached = namesArgs(reachedBy).names;
  if (missedBy.length === 0) return t("diagnosis-reached", { reached });
  return t("diagnosis-missed", { reached, missed: namesArgs(missedBy).names });
}

/** What would follow if a relay went off. */
export function outageSentences({ off, talking, cutOff, isCertain }: Outage): string {
  const name = cleanName(off, SERVER_NAME_SIGNS_MAX);
  const sentences = talking.map((set) => t("diagnosis-talking", { off: name, ...namesArgs(set) }));
  const cutOffKey = isCertain ? "diagnosis-cut-off" : "diagnosis-maybe-cut-off";
  if (cutOff.length > 0) sentences.push(t(cutOffKey, { off: name, ...namesArgs(cutOff) }));
  return sentences.join(" ");
}

/** The variables of a text about some members or servers. */
export function namesArgs(names: string[]): { names: string; count: number } {
  return { names: formatList(names.map((name) => cleanName(name, SERVER_NAME_SIGNS_MAX))), count: names.length };
}

/** The variables of a text about standing in for a computer, whose name may be unknown. */
export function standInArgs(computer: string | null): { name: string; whom: string } {
  const name = cleanName(computer ?? "");
  return { name, whom: nameForm(name, false) };
}
