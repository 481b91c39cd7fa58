// Rules for reactions that the window and the phone's page share. Pure.

export const QUICK_REACTIONS = ["👍", "❤️", "😂", "😮", "😢", "👎"];

/** Keyboards differ in whether they add the selector for emoji presentation. */
export function isSameEmoji(one: string, other: string): boolean {
  return one.replaceAll("\ufe0f", "") === other.replaceAll("\ufe0f", "");
}
