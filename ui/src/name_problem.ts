// Checks the name of a device, phone or group while it is typed.

import { cleanName } from "./names";
import { t } from "./text";
import { charactersOver } from "./text_input";

/** The engine cuts longer names. */
const NAME_BYTES_MAX = 64;

/** What is wrong with a name, or null. */
export function nameProblem(typed: string): string | null {
  const name = cleanName(typed, Number.POSITIVE_INFINITY).normalize();
  if (!/[^\p{M}\s]/u.test(name)) return typed.trim() === "" ? t("name-empty") : t("name-invisible");
  const over = charactersOver(name, NAME_BYTES_MAX);
  return over > 0 ? t("name-too-long", { over }) : null;
}
