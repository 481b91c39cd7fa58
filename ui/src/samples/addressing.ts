// A household whose devices can be addressed, and how the sample app finds them.
// ?scene=household, or with :dozen, :crowd, :gone, :reply or :lost-reply.

import type { AddressedMessage, AddresseeView, GroupView, MessageView } from "../bindings";
import type { Args } from "./app";
import { albumFromPhone } from "./files";
import { keptHere, onRelay, unchanged } from "./messages";

const MINUTE_MS = 60_000;
const ROOMS = [
  "Kitchen",
  "Studio",
  "Workshop",
  "Grandmother’s tablet with the cracked corner",
  "Garage",
  "小伟",
  "Office",
];

function device(name: string, computer: string | null = null, isOutdated = false): AddresseeView {
  const member = (computer ?? name).toLowerCase();
  return { id: `id-${name.toLowerCase()}`, name, member, computer, isOutdated };
}

/** What the first two groups have beside their usual fields. */
export function sampleAddressees([first, second]: GroupView[], detail: string | undefined): void {
  if (first === undefined || second === undefined) return;
  first.addressees = [
    device("Pixel", "Laptop"),
    device("Desk"),
    device("iPhone", "Desk"),
    device("Attic"),
    device("Old PC", null, true),
  ];
  first.autoSaveDeclined = true;
  second.addressees = [device("Anna"), device("Jonas")];
  if (detail === "dozen") first.addressees.push(...ROOMS.map((name) => device(name)));
  if (detail === "crowd") first.addressees.push(...Array.from({ length: 30 }, (_, index) => device(`PC ${index}`)));
  if (detail === "gone") first.sendTo = ["id-desk", "id-sold"];
  if (detail === "reply") Object.assign(first, { sendTo: ["id-attic", "reply:3"], draft: "It is 4711" });
  if (detail === "lost-reply") Object.assign(first, { sendTo: ["reply:99"], draft: "It is 4711" });
}

export function addressedMessages(group: GroupView, nowMs: number): MessageView[] {
  const texts: [author: string, text: string, to: string[]][] = [
    ["Desk", "Dinner is at seven.", []],
    ["Laptop", "https://example.org/tickets", ["Pixel"]],
    ["Desk", "What is the code for the garage?", ["Laptop"]],
    ["Laptop", "The backup runs tonight, so leave these on.", ["Desk", "Attic"]],
  ];
  const rows = texts.map(([author, text, to], index): MessageView => {
    const [position, own, atMs] = [index + 1, author === "Laptop", nowMs - (9 - index) * MINUTE_MS];
    const delivery = !own ? null : to[0] === "Pixel" ? keptHere : onRelay(to, atMs);
    const authored = { own, authorId: own ? "me" : "desk", authorName: author, via: null, delivery };
    const row = { ...unchanged, ...authored, position, id: `to-${position}`, sentAtMs: atMs, storedAtMs: atMs };
    return { ...row, kind: "text", text, ...addressed(position, to, own ? to : [author]) };
  });
  const photos = albumFromPhone(group, nowMs, 4).slice(1);
  const album = photos.map((photo, index) => {
    const position = rows.length + index + 1;
    return {
      ...photo,
      position,
      id: `to-${position}`,
      via: "Pixel",
      delivery: keptHere,
      ...addressed(position, ["Laptop"], ["Pixel"]),
    };
  });
  return [...rows, ...album];
}

/** The field of a new message. Fails as the client does if an addressee can't get it. */
export function addressOf(
  group: GroupView,
  rows: MessageView[],
  { to, replyTo }: Args,
): { addressed?: AddressedMessage } {
  const position = (rows.at(-1)?.position ?? 0) + 1;
  const inherited = rows.find((row) => row.position === replyTo)?.addressed?.repliesGoTo ?? [];
  const names = (to as string[] | null | undefined)?.map((id) => {
    const found = group.addressees?.find((one) => one.id === id);
    if (found === undefined) throw { code: "member-unknown", reason: "toGone", args: {} };
    if (found.isOutdated) throw { code: "not-available", reason: "toOutdated", args: { name: found.name } };
    return found.name;
  });
  return addressed(position, names ?? inherited, names ?? inherited);
}

function addressed(position: number, to: string[], repliesGoTo: string[]): { addressed?: AddressedMessage } {
  return to.length === 0 ? {} : { addressed: { position, to, repliesGoTo, isForThisComputer: to.includes("Laptop") } };
}
