// Where the user can be, and the fragments that lead there. Pure.

import type { ShareOutcome } from "./offline/share_target";

export type Place = { is: "groups" } | { is: "group"; group: string } | { is: "phone" } | { is: "share" };

/** What a notification or a share opens the page for. */
export type Target = { is: "group"; group: string } | { is: "share"; outcome: ShareOutcome };

const OUTCOMES: readonly ShareOutcome[] = ["stored", "tooLarge", "queueFull", "noRoom"];

/** Null for any other fragment, such as a pairing code. */
export function readTarget(fragment: string): Target | null {
  const [name, value = ""] = [...new URLSearchParams(fragment.slice(1))][0] ?? [];
  if (name === "group") return { is: "group", group: value };
  return name === "share" ? { is: "share", outcome: OUTCOMES.find((word) => word === value) ?? "failed" } : null;
}
