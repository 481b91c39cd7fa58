// The warning about members whose version ignores a change. Pure.

import { cleanName } from "../names";
import { formatList, t } from "../text";

/** The sentence `key` with the members' names; null if there are none. */
export function keepersText(key: string, members: readonly string[]): string | null {
  const names = members.map((name) => cleanName(name));
  return names.length === 0 ? null : t(key, { names: formatList(names), count: names.length });
}
