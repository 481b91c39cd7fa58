// What a transfer's status means to the user: one sentence, and what can be done now. Pure.

import { isWrittenHere } from "../authors";
import type { TransferView } from "../bindings/TransferView";
import type { TransferWait } from "../bindings/TransferWait";
import { errorText, formatBytes, formatShort, formatSpan, t } from "../text";
import { type FileMessage, isDecodable, joinFacts } from "./offer";

export type Action =
  "open" | "fetch" | "download" | "save" | "saveAs" | "show" | "pause" | "resume" | "retry" | "cancel";

export interface Sentence {
  text: string;
  /** Why, and what to do. */
  detail: string | null;
}

const runningKeys = { uploading: "transfer-uploading", downloading: "transfer-downloading", saving: "transfer-saving" };

const waitKeys: Record<TransferWait, string> = {
  relay: "transfer-wait-relay",
  sender: "transfer-wait-sender",
  phone: "transfer-wait-phone",
  relayFull: "transfer-wait-relay-full",
  diskFull: "transfer-wait-disk-full",
  notRegistered: "transfer-wait-not-registered",
};

/** The kinds of failure that only sending the files again can fix. */
const FINAL = ["cancelled", "changed"];

/** The kinds of failure after which the files can come only from a member that still has them. */
const GONE = ["expired", "released", "removed"];

function hasFailedAs(kinds: string[], { state, failure }: TransferView): boolean {
  return state === "failed" && kinds.includes(String(failure?.args["kind"]));
}

export function isRunning({ state }: TransferView): boolean {
  return state in runningKeys;
}

/** Whether it has begun and will or can go on. */
export function isUnfinished(transfer: TransferView): boolean {
  return isRunning(transfer) || transfer.state === "waiting" || transfer.state === "paused";
}

/** Whether the files are on this computer, or can still get here. */
export function isObtainable(transfer: TransferView): boolean {
  return transfer.isReadable || transfer.saved.length > 0 || !hasFailedAs([...FINAL, ...GONE], transfer);
}

/** Whether a phone's files have arrived here, and only their upload for the others remains. */
export function isPassingOn({ own, via }: FileMessage, { state, isReadable, savingTo }: TransferView): boolean {
  return own && via !== null && isReadable && savingTo === null && (state === "waiting" || state === "uploading");
}

/** What can be done now. `isViewed`: whether its image is in the viewer, which a click opens first. */
export function actionsOf(message: FileMessage, transfer: TransferView, isViewed = false): Action[] {
  const { state, wait } = transfer;
  const isReady = state === "offered" || state === "done" || wait === "phone" || isPassingOn(message, transfer);
  const opens = message.isOpenable === true && (!isDecodable(message) || isViewed);
  return [
    ...(opens && isReady && isObtainable(transfer) ? (["open"] as const) : []),
    ...transferActions(message, transfer),
  ];
}

function transferActions(message: FileMessage, transfer: TransferView): Action[] {
  const { state, isReadable, saved, failure } = transfer;
  const shown: Action[] = saved.length > 0 ? ["show"] : [];
  // Only the phone decides when its part arrives.
  if (transfer.wait === "phone") return ["cancel"];
  if (isPassingOn(message, transfer)) return [saved.length > 0 ? "show" : "save", "pause", "cancel"];
  if (isUnfinished(transfer)) return [state === "paused" ? "resume" : "pause", "cancel"];
  if (failure?.code === "file-not-saved") return ["retry", "saveAs", "cancel"];
  if (state === "failed" && !hasFailedAs([...FINAL, ...GONE], transfer)) return ["retry", "cancel"];
  if (!isReadable) {
    if (hasFailedAs(FINAL, transfer) || message.delivery?.reason === "upload") return shown;
    // An image goes into the profile, where the viewer reads it. Anything else is wanted as a file.
    return [...shown, isDecodable(message) ? "fetch" : "download", "saveAs"];
  }
  return saved.length > 0 || isWrittenHere(message) ? [...shown, "saveAs"] : ["save", "saveAs"];
}

export function sentenceOf(message: FileMessage, transfer: TransferView, isExpired = false): Sentence | null {
  // A passed-on offer's files have usually left the relay, whatever its expiry says.
  const until = (): string =>
    isExpired || message.passedOnBy !== null
      ? t("transfer-from-members")
      : t("transfer-until", { when: formatShort(message.expiresAtMs) });
  switch (transfer.state) {
    case "offered":
      return { text: until(), detail: null };
    case "uploading":
    case "downloading":
    case "saving":
      return { text: joinFacts([t(runningKeys[transfer.state]), ...pace(transfer)]), detail: null };
    case "waiting": {
      if (transfer.failure !== null) return failedSentence(message, transfer);
      const key = waitKeys[transfer.wait ?? "relay"];
      const isHere = isPassingOn(message, transfer) && transfer.wait === "relay";
      return { text: t(key), detail: isHere ? t("transfer-passing-on") : t(`${key}.about`) };
    }
    case "paused":
      return { text: t("transfer-paused"), detail: transfer.isKept && !message.own ? null : until() };
    case "done":
      return doneSentence(transfer);
    case "failed":
      return failedSentence(message, transfer);
  }
}

/** What a waiting transfer waits for. */
export function waitText({ wait, failure }: TransferView): string {
  return failure === null ? t(waitKeys[wait ?? "relay"]) : errorText(failure).what;
}

export function amountOf({ doneBytes, totalBytes }: TransferView): string {
  return t("transfer-amount", { done: formatBytes(doneBytes), total: formatBytes(totalBytes) });
}

/** The speed and the time left, once they are known. */
export function pace({ bytesPerSecond, doneBytes, totalBytes }: TransferView): string[] {
  if (!bytesPerSecond) return [];
  const leftMs = Math.max(1000, ((totalBytes - doneBytes) / bytesPerSecond) * 1000);
  return [t("transfer-speed", { size: formatBytes(bytesPerSecond) }), t("transfer-left", { time: formatSpan(leftMs) })];
}

function doneSentence({ saved, isReadable }: TransferView): Sentence | null {
  const [first] = saved;
  if (first !== undefined) return { text: t("transfer-saved", { folder: folderName(first) }), detail: null };
  return isReadable ? null : { text: t("transfer-no-copy"), detail: null };
}

function failedSentence(message: FileMessage, { failure }: TransferView): Sentence {
  if (message.own && failure?.args["kind"] === "cancelled") return { text: t("transfer-cancelled"), detail: null };
  const { what, why, action } = errorText(failure ?? { code: "internal", args: {} });
  return { text: what, detail: [why, action].filter((part) => part !== null).join(" ") };
}

/** The name of the folder that holds `path`, on any system. */
export function folderName(path: string): string {
  return path.split(/[\\/]/).at(-2) || "/";
}
