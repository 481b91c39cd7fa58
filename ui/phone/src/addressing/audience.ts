// Decides who gets a draft. Pure.
//
// Invariant: only the user's own choice makes a draft that was for some devices one for everyone.
// Wherever its addressees are lost, nobody is chosen, and it can't be sent.

import { cleanName } from "../../../src/names";
import { type TextDraft, typedText } from "../drafts/store";
import type { Message } from "../feed";
import type { Address, Addressee, Device } from "./feed";

/** Undefined stands for everyone. An empty list means that the user has yet to choose. */
export type Choice = Addressee[] | undefined;

export type Problem = { is: "undecided" | "nobodyLeft" } | { is: "gone" | "outdated"; names: string[] };

export interface Audience {
  /** Undefined for everyone. */
  address: Address | undefined;
  /** Why nothing can be sent. */
  problem: Problem | null;
  /** Whether it follows from the message that is answered or edited. */
  isFixed: boolean;
}

type Target = TextDraft["target"];

export function chosenAudience(choice: Choice, devices: readonly Device[]): Audience {
  if (choice === undefined) return { address: undefined, problem: null, isFixed: false };
  const listed = ({ id }: Addressee): Device | undefined => devices.find((device) => device.id === id);
  const nameOf = (one: Addressee): string => distinctName(listed(one) ?? one, devices);
  const gone = choice.filter((one) => listed(one) === undefined).map(nameOf);
  const outdated = choice.filter((one) => listed(one)?.isOutdated).map(nameOf);
  let problem: Problem | null = null;
  if (choice.length === 0) problem = { is: "undecided" };
  else if (gone.length > 0) problem = { is: "gone", names: gone };
  else if (outdated.length > 0) problem = { is: "outdated", names: outdated };
  return { address: { names: choice.map(nameOf), chosen: choice }, problem, isFixed: false };
}

/** The audience of a draft's text. `message` is its target, once that has been read from the store. */
export function textAudience(draft: TextDraft, message: Message | undefined, devices: readonly Device[]): Audience {
  const target = draft.target && message ? targetOf(draft.target.as, message) : draft.target;
  const address = target?.to && { names: target.to };
  if (target?.as === "edit") return { address, problem: null, isFixed: true };
  if (address === undefined) return chosenAudience(draft.to, devices);
  return { address, problem: address.names.length === 0 ? { is: "nobodyLeft" } : null, isFixed: true };
}

/** Files can't be a reply, so the participants of an addressed one wouldn't apply to them. */
export function filesAudience({ target, to }: TextDraft, devices: readonly Device[]): Audience {
  return chosenAudience(target?.to === undefined ? to : [], devices);
}

export function targetOf(as: "reply" | "edit", { position, details }: Message): NonNullable<Target> {
  const to = as === "edit" ? details?.to : details?.repliesGoTo;
  return { as, position, ...(to && { to }) };
}

/** The draft after the user has ended its reply or edit, or begun another. */
export function withTarget(draft: TextDraft, target: Target): TextDraft {
  const isAddressedReply = (one: Target): boolean => one?.as === "reply" && one.to !== undefined;
  const losesAddressees = draft.text !== "" && isAddressedReply(draft.target) && !isAddressedReply(target);
  return { ...draft, target, edited: null, ...(losesAddressees && { to: [] }) };
}

/** The draft after the message of its reply or edit has gone. The user may be about to type, so no text is needed. */
export function withoutTarget(draft: TextDraft): TextDraft {
  const wasAddressed = draft.target?.to !== undefined;
  return { ...draft, text: typedText(draft), target: null, edited: null, ...(wasAddressed && { to: [] }) };
}

/** The choice with a device added or taken out. Those that have left are dropped from it. */
export function toggled(choice: Choice, id: string, devices: readonly Device[]): Addressee[] {
  const isChosen = (device: Device): boolean => choice?.some((one) => one.id === device.id) === true;
  return devices.filter((device) => isChosen(device) !== (device.id === id)).map(({ id, name }) => ({ id, name }));
}

/** Tells a phone from another of the same name by its computer. */
function distinctName({ id, name, computer }: Device, devices: readonly Device[]): string {
  const isShared = devices.some((other) => other.id !== id && cleanName(other.name) === cleanName(name));
  return isShared && computer !== undefined ? `${name} (${computer})` : name;
}
