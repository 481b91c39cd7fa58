// Shows the changes that the computer hasn't acknowledged as if they were made. Pure.

import type { KeptMessage } from "../history";
import { isSameEmoji } from "../../../src/conversation/reactions";
import { type Change, NO_DETAILS, type Reaction } from "./feed";

export interface ShownMessage extends KeptMessage {
  /** What waits for the computer. A message that is being deleted has no content. */
  pending?: "change" | "deletion";
}

/** `changes` are in the order in which they were made. */
export function withChanges(message: KeptMessage, changes: readonly Change[]): ShownMessage {
  const own = changes.filter(({ group, position }) => group === message.group && position === message.position);
  return own.reduce(withChange, message);
}

function withChange(message: ShownMessage, change: Change): ShownMessage {
  if (message.pending === "deletion") return message;
  const details = message.details ?? NO_DETAILS;
  if (change.type === "edit")
    return { ...message, text: change.text, details: { ...details, edited: true }, pending: "change" };
  if (change.type === "react")
    return {
      ...message,
      details: { ...details, reactions: withReaction(details.reactions, change.emoji) },
      pending: "change",
    };
  const { group, position, id, author, own, via, at, afterGap } = message;
  return { group, position, id, author, own, via, at, afterGap, text: null, delivery: null, pending: "deletion" };
}

function withReaction(reactions: readonly Reaction[], emoji: string | null): Reaction[] {
  const isNew = emoji !== null && !reactions.some((one) => isSameEmoji(one.emoji, emoji));
  const all = isNew ? [...reactions, { emoji, count: 0, names: [], own: false }] : reactions;
  return all.flatMap((one) => {
    const own = emoji !== null && isSameEmoji(one.emoji, emoji);
    const count = one.count + Number(own) - Number(one.own);
    return count > 0 ? [{ ...one, own, count }] : [];
  });
}
