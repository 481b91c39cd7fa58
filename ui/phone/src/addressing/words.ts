// Addressees in words.

import { cleanName } from "../../../src/names";
import { formatList, t } from "../../../src/text";
import type { Problem } from "./audience";

export function nameList(names: readonly string[]): string {
  return formatList(names.map((name) => cleanName(name)));
}

/** "To Desk". */
export function labelText(names: readonly string[]): string {
  return names.length === 0 ? t("page-to.unknown") : t("page-to", { names: nameList(names) });
}

export function problemText(problem: Problem): string {
  if (!("names" in problem)) return t(problem.is === "undecided" ? "page-to-problem" : "page-to-problem.reply");
  const key = problem.is === "gone" ? "page-to-problem.gone" : "page-to-problem.outdated";
  return t(key, { names: nameList(problem.names), count: problem.names.length });
}
