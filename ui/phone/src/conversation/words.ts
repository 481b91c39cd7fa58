// Lines about members, and what the sheet of a message says about it.

import { timerText } from "../../../src/conversation/timer";
import { cleanName } from "../../../src/names";
import { formatList, t } from "../../../src/text";
import type { MemberLine, Reaction } from "./feed";

/** Null for a kind that this page doesn't know. */
export function lineText({ kind, seconds, ...names }: MemberLine): string | null {
  const [who, other] = [cleanName(names.who), cleanName(names.other)];
  switch (kind) {
    case "added":
      return t(other === "" ? "page-line-joined" : "page-line-added", { who, other });
    case "removed":
      return t(other === "" ? "page-line-dropped" : "page-line-removed", { who, other });
    case "left":
      return t("page-line-left", { who });
    case "renamed":
      return t("page-line-renamed", { who, other });
    case "timerSet":
      return seconds === null
        ? t("history-timer-off", { who, whom: "other" })
        : t("history-timer", { who, whom: "other", time: timerText(seconds) });
    default:
      return null;
  }
}

export function reactionNames({ count, names }: Reaction): string {
  const more = count - names.length;
  const all = [
    ...names.slice(0, count).map((name) => cleanName(name)),
    ...(more > 0 ? [t("page-reaction-more", { count: more })] : []),
  ];
  return formatList(all);
}
