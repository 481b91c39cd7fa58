// The thumbnails of the messages on screen. They are asked for one by one, because a few of them
// would fill a body of the feed.

import { fromBase64url } from "../link/bytes";
import { readImageHeader } from "./image";
import { THUMBNAIL_PIXELS_MAX } from "./limit";
import type { FileStore } from "./store";

const CACHED_MAX = 200;

/** A URL for an <img>; null unless `jpeg`, in base64url, is a JPEG of a thumbnail's size. */
export function thumbnailUrl(jpeg: string): string | null {
  const header = readImageHeader(fromBase64url(jpeg) ?? new Uint8Array(), THUMBNAIL_PIXELS_MAX);
  if (header?.type !== "image/jpeg") return null;
  return `data:image/jpeg;base64,${jpeg.replaceAll("-", "+").replaceAll("_", "/")}`;
}

export class Thumbnails {
  /** By transfer; null for one that can't be displayed. */
  readonly #urls = new Map<string, { group: string; url: string | null }>();
  /** Those that aren't loaded yet, by transfer. */
  readonly #awaited = new Map<string, { group: string; ask: () => void }>();

  constructor(
    private readonly store: FileStore,
    private readonly onchange: () => void,
  ) {}

  /** Undefined while it loads. `ask` is called if it isn't stored. */
  url(group: string, transfer: string, ask: () => void): string | null | undefined {
    if (!this.#urls.has(transfer) && !this.#awaited.has(transfer)) {
      this.#awaited.set(transfer, { group, ask });
      void this.#load(group, transfer).then((isStored) => isStored || ask());
    }
    return this.#urls.get(transfer)?.url;
  }

  /** Loads those that have arrived. */
  refresh(): void {
    for (const [transfer, { group }] of this.#awaited) void this.#load(group, transfer);
  }

  /** Asks again for those of a group with a new revision, which erases the answers that wait. */
  askAgain(revised: string): void {
    for (const { group, ask } of this.#awaited.values()) if (group === revised) ask();
    for (const [transfer, { group }] of this.#urls) if (group === revised) void this.#dropIfErased(group, transfer);
  }

  /** Forgets all, so that one whose answer was lost is asked for again. */
  clear(): void {
    this.#urls.clear();
    this.#awaited.clear();
  }

  async #dropIfErased(group: string, transfer: string): Promise<void> {
    const jpeg = await this.store.thumbnail(group, transfer).catch(() => undefined);
    if (jpeg === undefined && this.#urls.delete(transfer)) this.onchange();
  }

  async #load(group: string, transfer: string): Promise<boolean> {
    const jpeg = await this.store.thumbnail(group, transfer).catch(() => undefined);
    if (jpeg === undefined) return false;
    this.#awaited.delete(transfer);
    this.#urls.set(transfer, { group, url: thumbnailUrl(jpeg) });
    const [oldest = ""] = this.#urls.keys();
    if (this.#urls.size > CACHED_MAX) this.#urls.delete(oldest);
    this.onchange();
    return true;
  }
}
