// Which texts are one emoji. The computer decides; this spares it the obvious refusals. Pure.

const PICTURE = String.raw`\p{Extended_Pictographic}(\ufe0f|\p{Emoji_Modifier}|[\u{e0020}-\u{e007f}])*`;
const EMOJI = new RegExp(
  String.raw`^(\p{Regional_Indicator}{2}|[#*0-9]\ufe0f?\u20e3|${PICTURE}(\u200d${PICTURE})*)$`,
  "u",
);

export function isEmoji(text: string): boolean {
  return EMOJI.test(text);
}
