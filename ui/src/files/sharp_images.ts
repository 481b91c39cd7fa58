// Downloaded images at the size at which the list shows them, in place of their small thumbnails.

import type { MessageIn } from "../bindings";
import type { Api } from "../api";

/** How many are remembered, so that scrolling back decodes nothing again. */
const KEPT_MAX = 60;

/** An image that is scrolled past within this time is never decoded. */
const SETTLE_MS = 150;

export class SharpImages {
  readonly #api: Api;
  /** Data URLs, the least recently used first. */
  readonly #kept = new Map<string, string>();
  /** One image is decoded at a time. */
  #queue = Promise.resolve();

  constructor(api: Api) {
    this.#api = api;
  }

  /** Calls `show` with the image of message `id`, unless the returned function is called first. */
  load(id: string, at: MessageIn, side: number, show: (src: string) => void): () => void {
    const key = `${at.group} ${id} ${side}`;
    let isWanted = true;
    const decode = async (): Promise<void> => {
      if (!isWanted) return;
      const src = this.#kept.get(key) ?? (await this.#api.inlineImage({ ...at, side })).src;
      if (!isWanted) return;
      this.#keep(key, src);
      show(src);
    };
    // The thumbnail stays if the file can't be decoded.
    const enqueue = (): void => void (this.#queue = this.#queue.then(decode).catch(() => undefined));
    const timer = setTimeout(enqueue, this.#kept.has(key) ? 0 : SETTLE_MS);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }

  clear(): void {
    this.#kept.clear();
  }

  #keep(key: string, src: string): void {
    this.#kept.delete(key);
    this.#kept.set(key, src);
    for (const old of [...this.#kept.keys()].slice(0, -KEPT_MAX)) this.#kept.delete(old);
  }
}
