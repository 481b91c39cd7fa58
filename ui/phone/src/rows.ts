// The rows of a conversation on the phone: what the desktop has told, and at the end what was
// written here and isn't among it yet. Pure.

import type { MessageView } from "../../src/bindings/MessageView";
import { contentFromText, plainText } from "../../src/content";
import { buildRows, type Row } from "../../src/list/rows";
import { cleanName } from "../../src/names";
import { startOfDay, t } from "../../src/text";
import { isFromHere } from "./conversation/authorship";
import type { MemberLine } from "./conversation/feed";
import type { ShownMessage } from "./conversation/pending";
import { lineText } from "./conversation/words";
import type { Files } from "./files/feed";
import type { KeptMessage } from "./history";
import type { ListRow } from "./list";
import type { Phone } from "./phone";
import type { OwnText } from "./shell/delivered";
import { desktopName } from "./words";

/** A message of the desktop or a text of this phone, with what stands above it. */
export interface ConversationRow extends ListRow, Row {
  kept: ShownMessage | null;
  own: OwnText | null;
  /** The message that an own text answers, if it is stored. */
  answered: ShownMessage | null;
  /** All photos of the album that this row stands for. The other fields are those of the first. */
  album?: ConversationRow[];
}

/** A line about a member. */
export interface LineRow extends ListRow {
  text: string;
  at: number;
  /** The position of the message above it. */
  after: number;
}

export function buildConversation(messages: readonly ShownMessage[], texts: readonly OwnText[], firstNew: number | null): ConversationRow[] {
  const known = new Map(messages.map((message) => [message.id, message]));
  const waiting = new Map(texts.filter(({ id }) => !known.has(id)).map((text) => [text.id, text]));
  const last = messages.at(-1)?.position ?? 0;
  const views = [...messages.map(ofMessage), ...[...waiting.values()].map((text, index) => ofText(text, last + index + 1))];
  return buildRows(views, firstNew, startOfDay).map((row) => {
    const kept = known.get(row.message.id) ?? null;
    const own = waiting.get(row.message.id) ?? null;
    const files = filesOf({ kept, own });
    const answered = own?.replyTo === undefined ? null : (messages.find(({ position }) => position === own.replyTo) ?? null);
    const state = JSON.stringify([row.isFirstNew, row.isFirstOfRun, row.dayMs, kept, own?.state, own?.reason, answered?.text]);
    return { ...row, id: row.message.id, state, guessPx: guessHeight(row) + (files === undefined ? 0 : files.image === null ? 80 : 280), kept, own, answered };
  });
}

export function filesOf({ kept, own }: Pick<ConversationRow, "kept" | "own">): Files | undefined {
  return kept?.files ?? own?.files;
}

/** The names of those that a row's message is for; undefined for everyone. */
export function addresseesOf({ kept, own }: Pick<ConversationRow, "kept" | "own">): string[] | undefined {
  return kept?.details?.to ?? own?.address?.names;
}

/** Puts each line above the first message that is later. Lines before a leading gap wait for their messages. */
export function withLines(rows: readonly ConversationRow[], lines: readonly MemberLine[]): (ConversationRow | LineRow)[] {
  const first = rows[0];
  if (first === undefined) return [];
  const waiting = lines.filter(({ at }) => first.kept?.afterGap !== true || at > first.message.storedAtMs);
  const all: (ConversationRow | LineRow)[] = [];
  let after = 0;
  const addUntil = (ms: number): boolean => {
    const before = all.length;
    for (let line = waiting[0]; line !== undefined && line.at < ms; line = waiting[0]) {
      waiting.shift();
      const text = lineText(line);
      if (text !== null) all.push({ id: `line ${line.at} ${waiting.length}`, state: text, guessPx: 36, text, at: line.at, after });
    }
    return all.length > before;
  };
  for (const row of rows) {
    const isBelowLine = addUntil(row.message.storedAtMs);
    all.push(isBelowLine ? { ...row, isFirstOfRun: true, state: `${row.state} first` } : row);
    after = row.message.position;
  }
  addUntil(Infinity);
  return all;
}

export function authorName(message: KeptMessage, phone: Phone): string {
  if (isFromHere(message, phone)) return cleanName(phone.groups?.phone ?? "") || t("page-phone-title");
  return message.own ? desktopName(phone.desktop) : cleanName(message.author);
}

function guessHeight({ message, isFirstOfRun, dayMs }: Row): number {
  const signs = plainText(message) ?? "";
  const lines = Math.min(24, Math.ceil(signs.length / 36) + signs.split("\n", 24).length - 1);
  return 46 + Math.max(1, lines) * 24 + (isFirstOfRun ? 30 : 0) + (dayMs === null ? 0 : 48);
}

const unchanged = { replyTo: null, edited: false, reactions: [], disappearsAtMs: null, passedOnBy: null };

function ofMessage(message: KeptMessage): MessageView {
  const { position, id, own, author, text, at, via } = message;
  return { ...unchanged, position, id, own, authorId: own ? "" : author, authorName: author, ...contentFromText(text), sentAtMs: at, storedAtMs: at, via, delivery: null };
}

function ofText({ id, text, atMs }: OwnText, position: number): MessageView {
  return { ...unchanged, position, id, own: true, authorId: "", authorName: "", kind: "text", text, sentAtMs: atMs, storedAtMs: atMs, via: null, delivery: null };
}
