// Fetches the whole texts of a group's cut messages, part by part. They stay in memory only, and no
// longer than their messages.

import type { TextPart } from "../feed";
import type { ShownMessage } from "./pending";

/** Far more than a message can have, so that a faulty computer can't fill the memory. */
const CHARACTERS_MAX = 1024 * 1024;

interface Entry {
  version: string;
  text: string;
  /** The tag of the parts in `text`. */
  tag: number | null;
  /** The offset of the part that is awaited. */
  next: number | "done" | "failed";
}

export class WholeTexts {
  /** By position. */
  readonly #entries = new Map<number, Entry>();
  #generation = "";

  constructor(private readonly ask: (position: number, offset: number) => void) {}

  /** Null until all parts have arrived. */
  get(position: number): string | null {
    const entry = this.#entries.get(position);
    return entry?.next === "done" ? entry.text : null;
  }

  /** Starts fetching the text of a cut message, unless that has begun. */
  fetch(message: ShownMessage): void {
    if (message.cut !== true || this.#entries.has(message.position)) return;
    this.#start(message.position, versionOf(message));
  }

  handlePart({ position, tag, offset, text, next }: TextPart): void {
    const entry = this.#entries.get(position);
    if (entry?.next !== offset) return;
    // The earlier parts may be from before an edit.
    if (entry.tag !== null && entry.tag !== tag) return this.#start(position, entry.version);
    const isStuck = next !== null && (next <= offset || text === "");
    if (text === null || isStuck || entry.text.length > CHARACTERS_MAX) {
      this.#entries.set(position, { ...entry, text: "", next: "failed" });
      return;
    }
    this.#entries.set(position, { ...entry, text: entry.text + text, tag, next: next ?? "done" });
    if (next !== null) this.ask(position, next);
  }

  /**
   * Drops the texts whose messages are gone or edited. With a new `generation` the computer has erased
   * the answers that were waiting, so those are asked for again.
   */
  update(messages: readonly ShownMessage[], generation: string): void {
    for (const [position, { version, next }] of this.#entries) {
      const message = messages.find((one) => one.position === position);
      if (message?.cut !== true || versionOf(message) !== version) this.#entries.delete(position);
      else if (typeof next === "number" && generation !== this.#generation) this.ask(position, next);
    }
    this.#generation = generation;
  }

  #start(position: number, version: string): void {
    this.#entries.set(position, { version, text: "", tag: null, next: 0 });
    this.ask(position, 0);
  }
}

/** Reactions and receipts change the tag too, so it only counts once a message has been edited. */
function versionOf({ id, details }: ShownMessage): string {
  return details?.edited === true ? `${id} ${details.tag}` : id;
}
