// Which texts are one emoji. The computer decides; this spares it the obvious refusals. Pure.

export const QUICK_REACTIONS = ["👍", "❤️", "😂", "😮", "😢", "🙏"] as const;

const PICTURE = String.raw`\p{Extended_Pictographic}(\ufe0f|\p{Emoji_Modifier}|[\u{e0020}-\u{e007f}])*`;
const EMOJI = new RegExp(
  String.raw`^(\p{Regional_Indicator}{2}|[#*0-9]\ufe0f?\u20e3|${PICTURE}(\u200d${PICTURE})*)$`,
  "u",
);

export function isEmoji(text: string): boolean {
  return EMOJI.test(text);
}

/** Keyboards differ in whether they add the selector for emoji presentation. */
export function isSameEmoji(one: string, other: string): boolean {
  return one.replaceAll("\ufe0f", "") === other.replaceAll("\ufe0f", "");
}
