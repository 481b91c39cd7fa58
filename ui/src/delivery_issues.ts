// What a delivery issue says and what can be done about it, by its stable code.

import type { IssueView } from "./bindings/IssueView";
import { formatDate, formatMoment, hasText, t } from "./text";

const memberKeys: Record<string, string> = {
  memberSilent: "issues-member-silent",
  memberClock: "issues-member-clock",
  memberHeld: "issues-member-held",
  memberOutdated: "issues-member-outdated",
  memberRestored: "issues-member-restored",
  memberJoined: "issues-member-joined",
  memberMissed: "issues-member-missed",
};

/** The key of an issue's sentences: `sendFailed.tooLarge` is `issue-send-failed-too-large`. */
export function issueKey(code: string): string {
  const key = `issue-${code.replaceAll(".", "-").replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
  return hasText(key) ? key : "issues-unknown";
}

export interface IssueText {
  what: string;
  why: string;
  action: string;
}

/** An issue in three sentences: what happened, why, what to do now. The names are those of its members. */
export function issueText({ code, args: given }: Pick<IssueView, "code" | "args">, name = "", reporter = ""): IssueText {
  const key = memberKeys[code] ?? issueKey(code);
  const { since } = given;
  const args: IssueView["args"] = { ...given, name, reporter, date: typeof since === "number" ? formatDate(since) : "" };
  const areSeveralHeld = code === "heldForUpgrade" && Number(args["count"]) > 1;
  // Unlike other junk, a message that seems too old may come from a member whose clock is wrong.
  const cause = args["newest"] === "unreadable.expired" ? issueKey("unreadable.expired") : key;
  return { what: t(areSeveralHeld ? "issues-held" : key, args), why: t(`${cause}.why`, args), action: t(`${cause}.action`, args) };
}

/** The span from which messages may be missing, or how many a member has missed. */
export function missingText({ args }: Pick<IssueView, "args">): string | null {
  const { missingFrom: from, missingUntil: until, member, count } = args;
  if (member !== undefined && Number(count) > 0) return t("issues-member-expired", args);
  if (typeof from !== "number" || typeof until !== "number") return null;
  return t("issues-missing", { from: formatMoment(from), until: formatMoment(until) });
}
