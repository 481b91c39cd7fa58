// How far a transfer with a code is, in words. Pure.

import type { AppView, CodeDetails, CodeFiles, CodeView } from "../bindings";
import { stepSentence } from "../codes";
import { joinFacts, sizeLine } from "../files/offer";
import { folderName, isRunning, pace } from "../files/status";
import { t } from "../text";

export function codeDetails(view: AppView | null): CodeDetails {
  return view?.codeDetails ?? { link: null, qrSvg: null, given: null, taken: null };
}

export function hasEnded({ step }: CodeView): boolean {
  return step === "done" || step === "over";
}

export function sizeOf({ item, fileCount }: CodeFiles): string {
  return sizeLine(item.bytes, item.isFolder ? fileCount : null);
}

/** The stage in a few words. They don't change with progress, so a screen reader can announce each. */
export function stageOf(code: CodeView, { transfer, isDirect }: CodeFiles): string {
  const { gives, step } = code;
  if (step === "over") return t("by-code-failed");
  if (step === "done")
    return gives ? t("by-code-delivered") : t("transfer-saved", { folder: folderName(transfer.saved[0] ?? "") });
  if (step === "arrived") return t("by-code-offered");
  if (step !== "passing") return stepSentence(code) ?? t("by-code-waiting");
  if (gives && transfer.state === "offered") return t("by-code-unanswered");
  if (isDirect === null) return t("enter-connecting");
  if (transfer.state === "saving" || transfer.doneBytes >= transfer.totalBytes)
    return t(gives ? "by-code-unconfirmed" : "transfer-saving");
  return t(gives ? "by-code-uploading" : "by-code-downloading");
}

/** The route, the speed and the time left, while there is a connection. */
export function routeOf({ transfer, isDirect }: CodeFiles): string | null {
  if (isDirect === null || !isRunning(transfer)) return null;
  const isMoving = transfer.doneBytes < transfer.totalBytes;
  return joinFacts([t(isDirect ? "by-code-direct" : "by-code-relayed"), ...(isMoving ? pace(transfer) : [])]);
}
