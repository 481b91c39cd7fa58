// The emoji that the picker offers, with Unicode CLDR's names and keywords in the window's language.

import { currentLanguage } from "../text";

export interface Emoji {
  emoji: string;
  annotation: string;
  tags?: string[];
  /** Unicode's category. */
  group: number;
  /** The version of Unicode Emoji that added it. */
  version: number;
  skins?: { emoji: string; tone: number | number[]; version: number }[];
}

/** The fonts of the oldest supported systems lack newer emoji. */
const VERSION_MAX = 14;
/** The category of skin tones and hair styles, which are no emoji by themselves. */
const COMPONENTS = 2;

/** Loads the list, which is a part of the app but not of its first script. */
export async function loadEmoji(): Promise<Emoji[]> {
  const { default: json } = await (currentLanguage() === "de"
    ? import("emoji-picker-element-data/de/cldr-native/data.json?raw")
    : import("emoji-picker-element-data/en/cldr-native/data.json?raw"));
  const all = JSON.parse(json) as Emoji[];
  return all.filter(({ group, version }) => version <= VERSION_MAX && group !== COMPONENTS);
}

/** The emoji that have each word of `query` in their name or keywords, the closest names first. */
export function searchEmoji(all: Emoji[], query: string): Emoji[] {
  const wanted = query.trim().toLowerCase();
  const words = wanted.split(/\s+/);
  const rank = ({ annotation }: Emoji): number => {
    const name = annotation.toLowerCase();
    return name === wanted ? 0 : name.includes(wanted) ? 1 : 2;
  };
  return all
    .filter(({ annotation, tags = [] }) => {
      const text = [annotation, ...tags].join(" ").toLowerCase();
      return words.every((word) => text.includes(word));
    })
    .sort((one, other) => rank(one) - rank(other));
}

/**
 * The emoji in a skin tone from 1 to 5, if it has tones. The list appends a variation selector to
 * some emoji that need none; other programs don't, and reactions are compared by their bytes.
 */
export function emojiText({ emoji, skins }: Emoji, tone: number): string {
  const skin = skins?.find((one) => one.tone === tone && one.version <= VERSION_MAX);
  return (skin?.emoji ?? emoji).replace(/^(\p{Emoji_Presentation})\ufe0f$/u, "$1");
}
