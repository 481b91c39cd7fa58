// What is known about an own message on its way, in words. A device that sends no receipts
// stays at "On relay", which is no fault.

import type { DeliveryState } from "./bindings/DeliveryState";
import type { DeliveryView } from "./bindings/DeliveryView";
import type { FailureReason } from "./bindings/FailureReason";
import type { MessageView } from "./bindings/MessageView";
import type { RecipientView } from "./bindings/RecipientView";
import { NAMES_MAX } from "./devices";
import { cleanName } from "./names";
import { rejectionAction, rejectionText } from "./rejections";
import { formatList, t } from "./text";

export type Stage = DeliveryState | "delivered" | "read";

const stateKeys: Record<Stage, string> = {
  delivered: "delivery-delivered-one",
  failed: "delivery-failed",
  kept: "delivery-nobody",
  onRelay: "delivery-on-relay-one",
  read: "delivery-read-one",
  sending: "delivery-sending",
  waiting: "delivery-here-one",
};

const reasonKeys: Record<FailureReason, string> = {
  expired: "undelivered",
  lost: "delivery-lost",
  malformed: "delivery-malformed",
  tooLarge: "delivery-too-large",
  upload: "delivery-upload",
};

/** A message's delivery as the window shows it. A copy on this computer's own relay is still waiting. */
export function deliveryOf(message: Pick<MessageView, "kind" | "delivery" | "downloads" | "waitsHereFor" | "addressed">): DeliveryView | null {
  const confirmed = message.kind === "files" && message.delivery !== null ? withDownloads(message.delivery, message.downloads) : message.delivery;
  // A computer's receipt doesn't say that its phone has the message.
  const delivery = confirmed !== null && message.addressed?.isForPhone === true ? { ...confirmed, delivered: 0, read: 0 } : confirmed;
  const isHere = (one: RecipientView): boolean => one.state === "onRelay" && one.deliveredAtMs === null && message.waitsHereFor?.includes(one.member) === true;
  if (delivery?.recipients.some(isHere) !== true) return delivery;
  const recipients = delivery.recipients.map((one): RecipientView => (isHere(one) ? { ...one, state: "waiting" } : one));
  const onRelay = recipients.filter((one) => one.state === "onRelay").length;
  return { ...delivery, recipients, onRelay, state: delivery.state === "failed" ? "failed" : "waiting" };
}

/** The recipients that can get a message only while this computer is on. */
export function waitingHere({ recipients }: DeliveryView): RecipientView[] {
  return recipients.filter((one) => ["waiting", "sending"].includes(recipientStage(one)));
}

/** Files count as delivered once they are downloaded. */
function withDownloads(delivery: DeliveryView, downloads: MessageView["downloads"]): DeliveryView {
  const recipients = delivery.recipients.map((one) => {
    const deliveredAtMs = downloads?.find(({ member }) => member === one.member)?.atMs ?? null;
    if (deliveredAtMs !== null) return { ...one, deliveredAtMs };
    return { ...one, deliveredAtMs, readAtMs: null, isAwaited: one.isAwaited || one.deliveredAtMs !== null };
  });
  const count = (time: "deliveredAtMs" | "readAtMs"): number => recipients.filter((one) => one[time] !== null).length;
  return { ...delivery, recipients, delivered: count("deliveredAtMs"), read: count("readAtMs") };
}

/** The mark of a message, which is that of its least advanced recipient. One reader is enough for the eye. */
export function deliveryStage({ state, delivered, read, total }: DeliveryView): Stage {
  if (delivered === 0 || delivered < total) return state;
  return read > 0 ? "read" : "delivered";
}

export function recipientStage({ state, deliveredAtMs, readAtMs }: RecipientView): Stage {
  return readAtMs !== null ? "read" : deliveredAtMs !== null ? "delivered" : state;
}

/** The state of a message in one short line. */
export function deliverySummary(delivery: DeliveryView, hasFiles = false): string {
  const { onRelay, total } = delivery;
  const state = deliveryStage(delivery);
  if (state === "delivered" || state === "read") return total === 1 ? receiptText(state, hasFiles) : receiptsText(delivery, hasFiles);
  if (state === "onRelay" && delivery.delivered > 0) return receiptsText(delivery, hasFiles);
  if (state === "kept") return t(stateKeys.kept);
  const done = onRelay > 0 ? [t("delivery-on-relay", { count: onRelay, total })] : [];
  if (state === "onRelay") return total === 1 ? t(stateKeys.onRelay) : done.join("");
  const open = delivery.recipients.filter((recipient) => recipient.state === state).length;
  if (state === "failed") return [...done, failureText(delivery.reason, onRelay > 0 ? open : 0)].join(" · ");
  const rejected = delivery.recipients.find((recipient) => recipient.rejection !== null);
  if (rejected !== undefined) return [...done, recipientSummary(rejected)].join(" · ");
  const names = waitingHere(delivery).map(({ name }) => cleanName(name));
  if (state === "waiting" && names.length === total) return t("delivery-only-here");
  if (state === "waiting" && names.length <= NAMES_MAX) return t("delivery-here-for", { names: formatList(names) });
  if (onRelay === 0) return t(stateKeys[state]);
  return [...done, t(state === "waiting" ? "delivery-waiting.count" : "delivery-sending.count", { count: open })].join(" · ");
}

/** The state of one recipient. */
export function recipientSummary(recipient: RecipientView, hasFiles = false): string {
  const stage = recipientStage(recipient);
  if (stage === "delivered" || stage === "read") return receiptText(stage, hasFiles);
  if (stage === "failed") return failureText(recipient.reason, 0);
  if (recipient.rejection !== null) return rejectionText(recipient.rejection, recipient.name);
  return t(stateKeys[recipient.state]);
}

/** What to do about the copies that the relay rejects for now, once for each cause. */
export function rejectionActions({ recipients }: DeliveryView): string[] {
  return [...new Set(recipients.flatMap(({ rejection }) => (rejection === null ? [] : [rejectionAction(rejection)])))];
}

/** What to do about a failure; null where none has happened. */
export function failureAction(reason: FailureReason | null): string | null {
  return reason === null ? null : t(`${reasonKeys[reason]}.action`);
}

/** The order in which the detail view lists recipients: trouble first. */
export const stateOrder: readonly Stage[] = ["failed", "waiting", "sending", "onRelay", "delivered", "read", "kept"];

function receiptText(stage: Stage, hasFiles: boolean): string {
  return t(hasFiles && stage === "delivered" ? "delivery-downloaded-one" : stateKeys[stage]);
}

function receiptsText({ delivered, read, total }: DeliveryView, hasFiles: boolean): string {
  const key = hasFiles ? "delivery-downloaded" : "delivery-delivered";
  const parts = [delivered > read && t(key, { count: delivered, total }), read > 0 && t("delivery-read", { count: read, total })];
  return parts.filter((part) => part !== false).join(" · ");
}

function failureText(reason: FailureReason | null, count: number): string {
  const failed = count > 0 ? t("delivery-failed.count", { count }) : t("delivery-failed");
  return reason === null ? failed : `${failed}: ${t(reasonKeys[reason])}`;
}
