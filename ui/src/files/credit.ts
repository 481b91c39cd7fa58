// The device that a message's files are credited to, and those that they are for. Pure.

import { namesText } from "../addressing/audience";
import { originOf } from "../authors";
import type { MessageView } from "../bindings";
import { cleanName } from "../names";
import { t } from "../text";

type Authored = Pick<MessageView, "own" | "via" | "authorName" | "addressed">;

/** Where files came from and went, as short facts: the phone before its computer, and who passed them on. */
export function creditOf(message: Authored & { passedOnBy?: string | null }): string[] {
  const { own, via, authorName, passedOnBy } = message;
  const source =
    own || via === null
      ? originOf(message)
      : t("files-from-phone", { phone: cleanName(via), computer: cleanName(authorName) });
  const passedOn = passedOnBy == null ? null : t("message-passed-on", { name: cleanName(passedOnBy) });
  return [source, addresseesOf(message), passedOn].filter((fact) => fact !== null);
}

/** "To Desk", or null for a message to the whole group. */
export function addresseesOf({ addressed }: Pick<MessageView, "addressed">): string | null {
  return addressed === undefined ? null : t("to-names", { names: namesText(addressed.to) });
}
