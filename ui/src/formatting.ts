// Splits a message into lines, code and links, for the window and the phone page. The result is
// data that they show as text nodes; no part of a message is ever parsed as HTML.

import { linkPieces } from "./links";

export type Span = { kind: "text" | "code"; text: string } | { kind: "link"; text: string; url: string };

export type Block = { kind: "line"; spans: Span[] } | { kind: "code"; language: string; lines: string[] };

/** How much of a long message is shown until the reader asks for all of it. */
const PREVIEW_CHARACTERS = 2400;
const PREVIEW_LINES = 30;

const OPENING_FENCE = /^```([\w+#.-]{0,20})[ \t\r]*$/;
const CLOSING_FENCE = /^```[ \t\r]*$/;

/** A fence or a backtick that isn't closed stays text. */
export function formatText(text: string): Block[] {
  const lines = text.split("\n");
  const lastFence = lines.findLastIndex((line) => CLOSING_FENCE.test(line));
  const blocks: Block[] = [];
  let code: string[] | null = null;
  for (const [index, line] of lines.entries()) {
    if (code !== null) {
      if (CLOSING_FENCE.test(line)) code = null;
      else code.push(line);
      continue;
    }
    const language = index < lastFence ? OPENING_FENCE.exec(line)?.[1] : undefined;
    if (language === undefined) {
      blocks.push({ kind: "line", spans: spansOf(line) });
    } else {
      code = [];
      blocks.push({ kind: "code", language, lines: code });
    }
  }
  return blocks;
}

/** The beginning of a long message; null if all of it fits. A link that is cut keeps its target. */
export function preview(blocks: readonly Block[]): Block[] | null {
  const room = new Room();
  const shown: Block[] = [];
  for (const block of blocks) {
    if (block.kind === "code") {
      // Its frame counts as a line, so that empty blocks are bounded too.
      if (room.takeLine()) shown.push({ ...block, lines: room.takeLines(block.lines) });
    } else if (room.takeLine()) {
      const spans = block.spans.map((span) => ({ ...span, text: room.take(span.text) }));
      shown.push({ ...block, spans: spans.filter(({ text }) => text !== "") });
    }
    if (room.isExceeded) return shown;
  }
  return null;
}

/** What is left of a preview's size. */
class Room {
  isExceeded = false;
  #characters = PREVIEW_CHARACTERS;
  #lines = PREVIEW_LINES;

  takeLine(): boolean {
    this.#lines -= 1;
    this.isExceeded ||= this.#lines < 0;
    return !this.isExceeded;
  }

  takeLines(lines: readonly string[]): string[] {
    return lines.flatMap((line) => (this.takeLine() ? [this.take(line)] : []));
  }

  take(text: string): string {
    const taken = text.slice(0, this.#characters);
    this.#characters -= taken.length;
    if (taken.length === text.length) return text;
    this.isExceeded = true;
    // Half of a surrogate pair would show as a replacement character.
    return taken.replace(/[\ud800-\udbff]$/, "");
  }
}

/** As in Markdown, a run of backticks is closed by the next run of the same length. */
function spansOf(line: string): Span[] {
  const runs = [...line.matchAll(/`+/g)].map(({ 0: { length }, index }) => ({ length, index }));
  const closers = new Map<number, number>();
  const nextOfLength = new Map<number, number>();
  for (const { length, index } of [...runs].reverse()) {
    closers.set(index, nextOfLength.get(length) ?? -1);
    nextOfLength.set(length, index);
  }
  const parts: Span[][] = [];
  let done = 0;
  for (const { length, index } of runs) {
    const end = closers.get(index) ?? -1;
    // After a letter it is someone's apostrophe: don`t.
    if (index < done || end < 0 || /[a-z\d]/i.test(line.charAt(index - 1))) continue;
    parts.push(linkSpans(line.slice(done, index)), [{ kind: "code", text: line.slice(index + length, end) }]);
    done = end + length;
  }
  return [...parts, linkSpans(line.slice(done))].flat();
}

function linkSpans(text: string): Span[] {
  return linkPieces(text).map(({ text, url }) => (url === null ? { kind: "text", text } : { kind: "link", text, url }));
}
