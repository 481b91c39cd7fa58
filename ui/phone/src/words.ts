// States in words: the link's, a text's, a message's. Says no more than is known.

import { cleanName } from "../../src/names";
import { formatSpan, hasText, t } from "../../src/text";
import type { Declined, Receipts } from "./conversation/feed";
import type { Delivery } from "./feed";
import { UNCONFIRMED_MS } from "./link/limit";
import type { LinkTrouble } from "./link/step";
import type { ToldFailure } from "./link/pairing";
import { isHttps } from "./offline/install";
import type { PhoneView } from "./shell/view";
import type { OwnText } from "./shell/delivered";

/** A clock that is off by more than this is worth a word. */
const CLOCK_OFF_MS = 5 * 60_000;
/** A computer that is running fetches a message well within this time. */
const UNFETCHED_MS = 30_000;

export interface Line {
  text: string;
  tone: "quiet" | "caution" | "bad";
  /** What can be done about it here. */
  action: "retry" | "reload" | "unpair" | "note" | "help" | null;
}

const troubleKeys: Record<LinkTrouble, string> = {
  busy: "page-busy",
  misbehaves: "page-misbehaves",
  notUnderstood: "page-not-understood",
  refusedAddress: "page-refused-address",
  unreachable: "page-unreachable",
  wrongToken: "page-wrong-token",
};

const failureKeys: Record<ToldFailure, string> = {
  different: "page-failed-different",
  ended: "page-failed-ended",
  expired: "page-failed-expired",
  forged: "page-failed-forged",
  otherDevice: "page-failed-other",
  refused: "page-failed-refused",
  wrongToken: "page-failed-token",
};

const reasonKeys: Record<string, string> = {
  deviceGone: "page-refused-device-gone",
  deviceOutdated: "page-refused-device-outdated",
  diskFull: "page-refused-disk-full",
  expired: "delivery-expired",
  filesDisabled: "page-refused-files-disabled",
  filesTooLarge: "page-refused-files-large",
  groupGone: "page-refused-gone",
  malformed: "delivery-malformed",
  messageGone: "page-refused-message-gone",
  notEmoji: "page-refused-not-emoji",
  notMember: "page-refused-not-member",
  notOwn: "page-refused-not-own",
  notShared: "page-refused-not-shared",
  relayTooOld: "page-refused-relay-old",
  tooLarge: "delivery-too-large",
  uploading: "page-refused-uploading",
};

/** `key`, or its message's `.server` variant if there is one and the page came over HTTPS. */
export function forOrigin(key: string): string {
  const variant = `${key.split(".")[0]}.server`;
  return isHttps && hasText(variant) ? variant : key;
}

export function failureKey(failure: ToldFailure): string {
  return failureKeys[failure];
}

/** What stands between this phone and the desktop, in one line; null when nothing does. */
export function linkLine(view: PhoneView, desktop: string, relay: string, isOnline: boolean, nowMs: number): Line | null {
  const { status } = view;
  if (status === null) return null;
  if (!isOnline && !status.isConnected) return { text: t("page-offline"), tone: "caution", action: null };
  if (status.trouble === "wrongToken") return { text: t("page-wrong-token"), tone: "bad", action: "unpair" };
  if (status.trouble === "notUnderstood") return { text: t("page-not-understood"), tone: "bad", action: "reload" };
  if (status.trouble !== null) return { text: t(forOrigin(troubleKeys[status.trouble]), { relay, desktop }), tone: "caution", action: status.trouble === "unreachable" ? "help" : "retry" };
  if (status.lost) return { text: t("page-link-lost", { desktop }), tone: "bad", action: "unpair" };
  if (!status.isConnected) return { text: t("page-connecting"), tone: "quiet", action: null };
  if (status.unconfirmedSinceMs !== null) {
    const isLong = nowMs - status.unconfirmedSinceMs >= UNCONFIRMED_MS;
    return isLong ? { text: t("page-unconfirmed-long", { desktop }), tone: "bad", action: "unpair" } : { text: t("page-unconfirmed", { desktop }), tone: "caution", action: null };
  }
  if (status.blockedSinceMs !== null) return { text: t("page-blocked", { desktop }), tone: "caution", action: "retry" };
  if (status.newerPeer) return { text: t("page-newer", { desktop }), tone: "caution", action: "reload" };
  if (status.skipped > 0) return { text: t("page-skipped", { desktop, count: status.skipped }), tone: "caution", action: "note" };
  if (Math.abs(view.clockAheadMs) < CLOCK_OFF_MS) return null;
  const span = formatSpan(view.clockAheadMs);
  return { text: t(view.clockAheadMs > 0 ? "page-clock-ahead" : "page-clock-behind", { span }), tone: "caution", action: null };
}

/** Explains why messages stay on the relay, which keeps running while the computer is locked. */
export function unfetchedLine(texts: readonly OwnText[], desktop: string, nowMs: number): Line | null {
  const isOverdue = texts.some(({ state, atMs }) => state === "stored" && nowMs - atMs >= UNFETCHED_MS);
  return isOverdue ? { text: t("page-unfetched", { desktop }), tone: "caution", action: null } : null;
}

/** How far a text of this phone has come. */
export function textLine({ state, reason }: OwnText, desktop: string): string {
  if (state === "waiting") return t("page-text-waiting");
  if (state === "stored") return t("page-text-stored", { desktop });
  if (state === "received") return t("page-text-received", { desktop });
  return t("page-text-failed", { reason: reasonText(reason ?? "", desktop) });
}

/** Why a reaction, edit or deletion wasn't made. */
export function declinedLine({ request, code }: Pick<Declined, "request" | "code">, desktop: string): string {
  const key = request === "react" ? "page-declined-react" : request === "edit" ? "page-declined-edit" : "page-declined-delete";
  return t(key, { reason: reasonText(code, desktop) });
}

function reasonText(code: string, desktop: string): string {
  return t(reasonKeys[code] ?? "page-refused-other", { desktop });
}

/** How far a message of the desktop has come. */
export function deliveryLine({ state, onRelay, total, reason }: Delivery, desktop: string, receipts: Receipts | null = null): string {
  if (state === "kept") return t("page-kept", { desktop });
  if (state === "failed") {
    const key = reasonKeys[reason ?? ""];
    return key === undefined ? t("delivery-failed") : `${t("delivery-failed")}: ${t(key)}`;
  }
  if (receipts !== null) {
    const { delivered, read } = receipts;
    if (total === 1) return t(read > 0 ? "delivery-read-one" : "delivery-delivered-one");
    return [delivered > read && t("delivery-delivered", { count: delivered, total }), read > 0 && t("delivery-read", { count: read, total })].filter(Boolean).join(" · ");
  }
  if (onRelay > 0) return total === 1 ? t("delivery-on-relay-one") : t("delivery-on-relay", { count: onRelay, total });
  return state === "sending" ? t("delivery-sending") : t("delivery-waiting");
}

/** How many computers are in a group, or the name of the only one. Phones aren't counted. */
export function devices(count: number, desktop: string): string {
  return count === 1 ? t("page-only", { desktop }) : t("page-computers", { count });
}

/** The desktop's name, or a word for it. */
export function desktopName(name: string): string {
  return cleanName(name) || t("page-pairing-computer");
}
