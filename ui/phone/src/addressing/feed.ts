// What the computer and this phone say about addressed messages. It mirrors
// protocol::link::feed and is described in docs/wire/addressing.md. Pure.

import { elements, isObject, isText, textOr } from "../json";

/** With this many ids of this length, the longest text still fits an envelope. */
const DEVICES_MAX = 64;
const ID = /^[\w-]{1,32}$/;

/** A chosen device. Its name is stored, so that it can be shown after the device has left. */
export interface Addressee {
  id: string;
  name: string;
}

/** A computer or phone that this phone can choose. */
export interface Device extends Addressee {
  /** Only a phone has one. */
  computer?: string;
  isOutdated?: boolean;
}

/** Whom a message is for, if it isn't for everyone. */
export interface Address {
  /** For its label. */
  names: string[];
  /** Absent for a reply to an addressed message, which the computer sends to that one's participants. */
  chosen?: Addressee[];
}

export interface Addressed<Request> {
  type: "addressed";
  to: string[];
  request: Request;
}

/** A wrapper and not a field, because a reader skips unknown fields and would then send to everyone. */
export function addressed<Request>(request: Request, address?: Address): Request | Addressed<Request> {
  if (address?.chosen === undefined) return request;
  return { type: "addressed", to: address.chosen.map(({ id }) => id), request };
}

export function readDevices(value: unknown): Device[] {
  const devices = elements(value)
    .slice(0, DEVICES_MAX)
    .filter(isObject)
    .flatMap(({ id, name, computer, isOutdated }): Device[] => {
      if (!isText(id) || !ID.test(id)) return [];
      const more = { ...(isText(computer) && { computer }), ...(isOutdated === true && { isOutdated }) };
      return [{ id, name: textOr(name, ""), ...more }];
    });
  return devices.filter(({ id }, index) => devices.findIndex((one) => one.id === id) === index);
}

/** A message that has `to` is addressed, even if that field is empty or malformed. */
export function readAddressees({ to, repliesGoTo }: Record<string, unknown>): {
  to?: string[];
  repliesGoTo?: string[];
} {
  if (to === undefined || to === null) return {};
  return { to: elements(to).filter(isText), repliesGoTo: elements(repliesGoTo).filter(isText) };
}
