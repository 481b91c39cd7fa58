// A sample conversation with replies, reactions, an edit, receipts and a timer.

import type { DeliveryView, MessageView, Quote } from "../bindings";
import { plainText } from "../content";
import { onRelay, unchanged } from "./messages";

const MINUTE_MS = 60_000;
const WEEK_MS = 7 * 24 * 60 * MINUTE_MS;

export function quoteOf(row: MessageView | undefined): Quote {
  if (row === undefined) return { kind: "missing" };
  const { position, id, own, authorName } = row;
  return { kind: "message", position, id, own, authorName, excerpt: plainText(row)?.slice(0, 120) ?? null };
}

export function chatMessages(nowMs: number): MessageView[] {
  const made = (position: number, authorName: string, minutesAgo: number, text: string): MessageView => {
    const [own, atMs] = [authorName === "Laptop", nowMs - minutesAgo * MINUTE_MS];
    const authorId = own ? "me" : authorName.toLowerCase();
    const delivery = own ? confirmed(atMs, position === 2) : null;
    return {
      ...unchanged,
      position,
      id: `chat-${position}`,
      own,
      authorId,
      authorName,
      via: null,
      kind: "text",
      text,
      sentAtMs: atMs,
      storedAtMs: atMs,
      delivery,
    };
  };
  const question = made(2, "Laptop", 40, "Which train do we take on Saturday?");
  const reactions = [
    { emoji: "👍", names: ["Laptop", "小伟"], own: true },
    { emoji: "🎉", names: ["Jonas"], own: false },
  ];
  return [
    { ...made(1, "Anna", 90, "The hut is booked: www.example.org/hut"), passedOnBy: "Anna" },
    question,
    { ...made(3, "Anna", 30, "The 8:14, from platform 2."), replyTo: quoteOf(question), edited: true, reactions },
    { ...made(4, "Jonas", 20, "The key box opens with `4711`."), replyTo: { kind: "missing" } },
    { ...made(5, "Laptop", 5, "I’ll bring the map."), disappearsAtMs: nowMs + WEEK_MS },
  ];
}

/** Delivered to all but Jonas, who sends no receipts. */
function confirmed(atMs: number, isRead: boolean): DeliveryView {
  const delivery = onRelay(["Anna", "Jonas", "小伟"], atMs);
  const recipients = delivery.recipients.map((one) => ({
    ...one,
    isAwaited: false,
    deliveredAtMs: one.name === "Jonas" ? null : atMs,
    readAtMs: isRead && one.name === "Anna" ? atMs + MINUTE_MS : null,
  }));
  return { ...delivery, delivered: 2, read: Number(isRead), awaited: 0, recipients };
}
