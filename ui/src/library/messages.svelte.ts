// The whole messages behind the items in view, with their thumbnails and the state of their files.

import { SvelteMap, SvelteSet } from "svelte/reactivity";
import { asAppError } from "../api";
import type { AppError, MessageView } from "../bindings";

/** Each may hold a thumbnail of 20 KB. */
const KEPT_MAX = 600;
/** Small enough that the first thumbnails appear at once, and that scrolling on wastes little. */
const BATCH_MAX = 24;

export class Messages {
  failure = $state.raw<AppError | null>(null);

  readonly #read: (positions: number[]) => Promise<MessageView[]>;
  readonly #kept = new SvelteMap<number, MessageView>();
  /** The positions that were asked for since they last changed. */
  readonly #fresh = new SvelteSet<number>();
  #wanted: number[] = [];
  #reading: Promise<void> | null = null;

  constructor(read: (positions: number[]) => Promise<MessageView[]>) {
    this.#read = read;
  }

  at(position: number): MessageView | undefined {
    return this.#kept.get(position);
  }

  /** Loads `positions` in their order, in place of what was wanted before. */
  want(positions: number[]): Promise<void> {
    this.#wanted = positions.filter((position, index) => positions.indexOf(position) === index);
    if (this.#missing().length > 0) this.#reading ??= this.#readMissing();
    return this.#reading ?? Promise.resolve();
  }

  /** Returns a message that is in view, once it is loaded. */
  async loaded(position: number): Promise<MessageView | undefined> {
    if (!this.#kept.has(position)) await this.want([position, ...this.#wanted]);
    return this.at(position);
  }

  /** Reads the wanted messages at `from` and after it again. They stay visible meanwhile. */
  refresh(from: number): Promise<void> {
    for (const position of this.#fresh) if (position >= from) this.#fresh.delete(position);
    return this.want(this.#wanted);
  }

  #missing(): number[] {
    return this.#wanted.filter((position) => !this.#fresh.has(position)).slice(0, BATCH_MAX);
  }

  async #readMissing(): Promise<void> {
    for (let batch = this.#missing(); batch.length > 0; batch = this.#missing()) {
      for (const position of batch) this.#fresh.add(position);
      try {
        this.#keep(batch, await this.#read(batch));
        this.failure = null;
      } catch (thrown) {
        for (const position of batch) this.#fresh.delete(position);
        this.failure = asAppError(thrown);
        break;
      }
    }
    this.#reading = null;
  }

  #keep(asked: number[], found: MessageView[]): void {
    for (const position of asked) this.#kept.delete(position);
    for (const message of found) this.#kept.set(message.position, message);
    const unwanted = [...this.#kept.keys()].filter((position) => !this.#wanted.includes(position));
    for (const position of unwanted.slice(0, Math.max(0, this.#kept.size - KEPT_MAX))) {
      this.#kept.delete(position);
      this.#fresh.delete(position);
    }
  }
}
