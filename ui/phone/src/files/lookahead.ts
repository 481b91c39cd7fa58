// Prepares the items that follow the one in use, so that their waits for disk and network overlap.

export class Lookahead<Item> {
  #started = new Map<number, Promise<Item>>();

  /** `depth` items are prepared beyond the one in use, and none from the index `end` on. */
  constructor(
    private readonly prepare: (index: number) => Promise<Item>,
    private readonly depth: number,
    private readonly end: number,
  ) {}

  /** Drops whatever was prepared for an index that is no longer among the next ones. */
  take(index: number): Promise<Item> {
    const earlier = this.#started;
    const start = (at: number): Promise<Item> => earlier.get(at) ?? this.prepare(at);
    const item = start(index);
    this.#started = new Map();
    for (let at = index + 1; at <= index + this.depth && at < this.end; at += 1) {
      const next = start(at);
      // A failure is reported only if the item is taken.
      next.catch(() => {});
      this.#started.set(at, next);
    }
    return item;
  }
}
