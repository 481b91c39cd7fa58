// Who gets the next message, and how the devices are listed and named. Pure.

import type { Api } from "../api";
import type { AddresseeView, GroupView, SendMessage, SentMessage } from "../bindings";
import { cleanName } from "../names";
import { formatList, t } from "../text";

export type Audience =
  /** The ids that the user chose; none for everyone. */
  | { kind: "chosen"; to: string[] }
  /** The names that follow from the message which is answered or edited; null for everyone. */
  | { kind: "reply" | "edit"; names: string[] | null }
  /** The text was meant for some devices, which are no longer known. It can't be sent yet. */
  | { kind: "undecided" };

/** A computer or phone as a chooser lists it. */
export interface Device {
  id: string;
  name: string;
  /** The name with a phone's computer, if another device has the same one. */
  label: string;
  icon: "computer" | "phone" | "failed";
  /** What the user should know before choosing it. */
  note: string | null;
  isAvailable: boolean;
}

/** The computers in alphabetical order, each followed by its phones. */
export function devicesOf({ addressees = [] }: GroupView): Device[] {
  const order = (one: AddresseeView, other: AddresseeView): number =>
    (one.computer ?? one.name).localeCompare(other.computer ?? other.name, undefined, { numeric: true }) ||
    one.member.localeCompare(other.member) ||
    Number(one.computer !== null) - Number(other.computer !== null) ||
    one.name.localeCompare(other.name);
  return [...addressees].sort(order).map((one) => {
    const [name, computer] = [cleanName(one.name), cleanName(one.computer ?? one.name)];
    const isPhone = one.computer !== null;
    const hasNamesake = addressees.some((other) => other !== one && cleanName(other.name) === name);
    return {
      id: one.id,
      name,
      label: isPhone && hasNamesake ? `${name} (${computer})` : name,
      icon: isPhone ? "phone" : "computer",
      note: one.isOutdated ? t("to-outdated", { computer }) : isPhone ? t("to-phone", { computer }) : null,
      isAvailable: !one.isOutdated,
    };
  });
}

/** Like `devicesOf`, followed by an entry for each id in `to` whose device has left. */
export function devicesWith(group: GroupView, to: string[]): Device[] {
  const present = devicesOf(group);
  const [name, note] = [t("to-gone"), t("to-gone.about")];
  const gone = to.filter((id) => !present.some((one) => one.id === id));
  return [
    ...present,
    ...gone.map((id): Device => ({ id, name, label: name, icon: "failed", note, isAvailable: false })),
  ];
}

/** Whether there is anything to choose or to show. */
export function hasChooser({ addressees = [] }: GroupView, audience: Audience): boolean {
  return addressees.length > 1 || !isEveryone(audience);
}

export function isEveryone(audience: Audience): boolean {
  if (audience.kind === "undecided") return false;
  return audience.kind === "chosen" ? audience.to.length === 0 : audience.names === null;
}

/** The `to` of a send. A reply has none, because the client addresses it. */
export function idsOf(audience: Audience): string[] {
  return audience.kind === "chosen" ? audience.to : [];
}

/** Whether the audience is exactly the devices in `to`. */
export function isChoiceOf(audience: Audience, to: string[]): boolean {
  return audience.kind === "chosen" && audience.to.length === to.length && to.every((id) => audience.to.includes(id));
}

export function namesText(names: string[]): string {
  return formatList(names.map((name) => cleanName(name)));
}

export function audienceText(group: GroupView, audience: Audience): string {
  if (audience.kind === "undecided") return t("to-undecided");
  if (isEveryone(audience)) return t("to-everyone");
  if (audience.kind !== "chosen") return audience.names?.length ? namesText(audience.names) : t("to-nobody");
  const chosen = devicesWith(group, audience.to).filter(({ id }) => audience.to.includes(id));
  return formatList(chosen.map(({ label }) => label));
}

/** Sends a text to the chosen devices, or else to everyone or where the answered message went. */
export function sendText(api: Api, message: SendMessage, audience: Audience): Promise<SentMessage> {
  const to = idsOf(audience);
  return to.length === 0 ? api.sendMessage(message) : api.sendMessageTo({ ...message, to });
}
