// What the Files panel lists, and how it is filtered. Pure.

import type { IndexEntry } from "../bindings";
import { fold } from "../folding";
import { formatText } from "../formatting";
import { startOfMonth } from "../text";

export const KINDS = ["photos", "files", "links"] as const;
export type Kind = (typeof KINDS)[number];

/** The index that an entry comes from. A caption with a URL is in both. */
export type Source = "files" | "urls";

/** How much of the text around a link is shown and searched. */
const NOTE_CHARACTERS_MAX = 300;

/** A photo, a message's other files, or one link. */
export interface Item extends Omit<IndexEntry, "text" | "isPhotoOrVideo"> {
  key: string;
  kind: Kind;
  monthMs: number;
  url: string | null;
  /** The caption, or the message's text without its links. */
  note: string;
  /** All that it is found by, folded. */
  words: string;
}

export function itemsOf(source: Source, { text, isPhotoOrVideo, ...entry }: IndexEntry): Item[] {
  const common = { ...entry, monthMs: startOfMonth(entry.storedAtMs) };
  if (source === "files") {
    const [kind, words] = [isPhotoOrVideo ? "photos" : "files", fold([...entry.names, text].join("\n"))] as const;
    return [{ ...common, key: String(entry.position), kind, url: null, note: text, words }];
  }
  const lines = formatText(text).flatMap((block) => (block.kind === "line" ? [block.spans] : []));
  const plain = lines.map((spans) => spans.map((span) => (span.kind === "link" ? "" : span.text)).join(""));
  const note = plain.join(" ").replace(/\s+/g, " ").trim().slice(0, NOTE_CHARACTERS_MAX);
  const links = new Map(lines.flat().flatMap((span) => (span.kind === "link" ? [[span.url, span.text] as const] : [])));
  return [...links].map(([url, written]) => {
    const words = fold([url, written, note].join("\n"));
    return { ...common, key: `${entry.position} ${url}`, kind: "links", url, note, words };
  });
}

export function termsOf(filter: string): string[] {
  return fold(filter).match(/\S+/g) ?? [];
}

/** The items that have every term, by kind. Each month's items are together, newest first. */
export function filterItems(items: Item[], terms: string[]): Record<Kind, Item[]> {
  const found: Record<Kind, Item[]> = { photos: [], files: [], links: [] };
  for (const item of items) if (terms.every((term) => item.words.includes(term))) found[item.kind].push(item);
  // A passed-on history or a corrected clock can put an earlier month at a later position.
  for (const kind of KINDS) found[kind].sort((one, other) => other.monthMs - one.monthMs);
  return found;
}

/** The name that stands for several files: the one that was searched for, or else the first. */
export function leadingName({ names }: Item, terms: string[]): string {
  return names.find((name) => terms.some((term) => fold(name).includes(term))) ?? names[0] ?? "";
}
