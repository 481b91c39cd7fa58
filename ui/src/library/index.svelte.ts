// One of a group's two indexes, of files or of URLs, held in memory and kept up to date.

import { asAppError } from "../api";
import type { AppError, IndexPage } from "../bindings";
import { type Item, itemsOf, type Source } from "./items";

/** Most changes are at the newest end, so a read starts small. */
const FIRST_PAGE = 8;
/** The group's thread is busy for a page, whose thumbnails should fit into its page cache. */
const PAGE_MAX = 128;

export type ReadPage = (before: number | null, limit: number) => Promise<IndexPage>;

export class Index {
  /** By position, newest first. It grows while the first read goes on. */
  items = $state.raw<Item[]>([]);
  isComplete = $state(false);
  failure = $state.raw<AppError | null>(null);

  readonly #source: Source;
  readonly #read: ReadPage;
  /** The lowest position that has to be read again. */
  #staleFrom = Infinity;
  #reading: Promise<void> | null = null;
  #isClosed = false;

  constructor(source: Source, read: ReadPage) {
    this.#source = source;
    this.#read = read;
  }

  /** Reads the messages at `from` and after it again. Changes during a read share the next one. */
  refresh(from: number): Promise<void> {
    this.#staleFrom = Math.min(this.#staleFrom, from);
    return (this.#reading ??= this.#readStale());
  }

  close(): void {
    this.#isClosed = true;
  }

  async #readStale(): Promise<void> {
    do {
      const from = this.#staleFrom;
      this.#staleFrom = Infinity;
      try {
        await this.#readDownTo(from);
        this.failure = null;
      } catch (thrown) {
        this.failure = asAppError(thrown);
        this.#staleFrom = Math.min(this.#staleFrom, from);
      }
    } while (this.#staleFrom < Infinity && this.failure === null && !this.#isClosed);
    this.#reading = null;
  }

  async #readDownTo(from: number): Promise<void> {
    let before: number | null = null;
    for (let limit = FIRST_PAGE; !this.#isClosed; limit = Math.min(4 * limit, PAGE_MAX)) {
      const { entries, next }: IndexPage = await this.#read(before, limit);
      const [high, low] = [before ?? Infinity, next ?? 0];
      this.items = [
        ...this.items.filter(({ position }) => position >= high),
        ...entries.flatMap((entry) => itemsOf(this.#source, entry)),
        ...this.items.filter(({ position }) => position < low),
      ];
      if (next === null) this.isComplete = true;
      if (next === null || next <= from) return;
      before = next;
    }
  }
}
