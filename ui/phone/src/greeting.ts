// Which messages are announced, and the vibration for them.

import type { Message } from "./feed";

const VIBRATION_MS = 40;

/** Whether somebody else has just written it. A passed-on message is old. */
export function isNews({ own, details }: Message): boolean {
  return !own && (details?.passedOnBy ?? null) === null;
}

/** Vibrates, where the phone can, if a group's newest message is a later one than `before`. */
export function greet(before: ReadonlyMap<string, Message>, newest: ReadonlyMap<string, Message>): void {
  const isNew = [...newest].some(
    ([group, message]) => isNews(message) && message.position > (before.get(group)?.position ?? Infinity),
  );
  if (isNew && navigator.userActivation?.hasBeenActive === true) navigator.vibrate?.(VIBRATION_MS);
}
