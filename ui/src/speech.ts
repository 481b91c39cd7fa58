// What of a group's messages is spoken: the new ones of others, and own ones that failed.
// Each once; a flood in one sentence. Pure.

import { isWrittenHere, senderName, viaText } from "./authors";
import type { MessageView } from "./bindings/MessageView";
import { plainText, spokenText } from "./content";
import { t } from "./text";

const SPOKEN_SIGNS = 200;
const SPOKEN_AT_ONCE = 3;

export interface Spoken {
  spoken: string;
  /** Where what came in begins; null when nothing did. */
  firstFresh: number | null;
}

export class MessageSpeech {
  #newest = 0;
  #failed = new Set<string>();
  /** The messages whose texts were spoken last. */
  #said: MessageView[] = [];

  /** Takes what is there at the beginning, which is not spoken. */
  begin(rows: readonly MessageView[], newer: boolean): void {
    this.#newest = newer ? Number.MAX_SAFE_INTEGER : (rows.at(-1)?.position ?? 0);
    this.#failed = new Set(rows.filter(isFailed).map(({ id }) => id));
  }

  /** Whether `spoken` holds the text of a message that has since been edited or deleted. */
  isOutdated(spoken: string, rows: readonly MessageView[]): boolean {
    const isCurrent = (said: MessageView): boolean => rows.some((row) => row.id === said.id && spokenText(row) === spokenText(said));
    return this.#said.some((said) => [failure(said), sentence(said)].some((text) => spoken.includes(text)) && !isCurrent(said));
  }

  /** What has come since the last look. `newer`: the rows end before the newest message. */
  take(rows: readonly MessageView[], newer: boolean): Spoken {
    const failed = rows.filter((row) => isFailed(row) && !this.#failed.has(row.id));
    for (const row of failed) this.#failed.add(row.id);
    // A message that was sent again may fail again.
    for (const row of rows) if (!isFailed(row)) this.#failed.delete(row.id);
    const fresh = newer ? [] : rows.filter((row) => row.position > this.#newest && !isWrittenHere(row) && row.passedOnBy === null);
    // Back at the end after a jump: what came meanwhile was never seen as new here.
    if (!newer) this.#newest = rows.at(-1)?.position ?? 0;
    const lines = failed.map(failure);
    if (fresh.length > SPOKEN_AT_ONCE) lines.push(t("messages-spoken", { count: fresh.length }));
    else lines.push(...fresh.map(sentence));
    if (lines.length > 0) this.#said = [...failed, ...fresh.slice(0, SPOKEN_AT_ONCE)];
    return { spoken: lines.join("\n"), firstFresh: fresh[0]?.position ?? null };
  }
}

function isFailed(row: MessageView): boolean {
  return row.delivery?.state === "failed";
}

function authorOf(message: MessageView): string {
  return [senderName(message), viaText(message)].filter((part) => part !== null).join(" · ");
}

function failure(message: MessageView): string {
  return t("message-failed-spoken", { text: (plainText(message) ?? "").slice(0, SPOKEN_SIGNS) });
}

function sentence(message: MessageView): string {
  const text = spokenText(message);
  return t("message-spoken", { name: authorOf(message), text: text.slice(0, SPOKEN_SIGNS) });
}
