// Who wrote a message, as this computer sees it. What its own phone wrote is an own message to the
// group, and an incoming one here. Pure.

import type { MessageView } from "./bindings";
import { cleanName } from "./names";
import { t } from "./text";

type Authored = Pick<MessageView, "own" | "via" | "authorName">;

export function isWrittenHere({ own, via }: Omit<Authored, "authorName">): boolean {
  return own && via === null;
}

/** The name of the computer that it came from, or of this computer's phone. */
export function senderName({ own, via, authorName }: Authored): string {
  return cleanName(own && via !== null ? via : authorName);
}

/** The sender's name, or that it is from this device. */
export function originOf(message: Authored): string {
  return isWrittenHere(message) ? t("message-mine") : senderName(message);
}

/** The phone that another computer's message was written on, in words. */
export function viaText({ own, via }: Authored): string | null {
  return own || via === null ? null : t("message-via", { phone: cleanName(via) });
}
