// The loaded part of one group's file messages, newest first.

import { asAppError } from "../api";
import type { AppError } from "../bindings/AppError";
import type { FilesApi } from "./api";
import { type FileMessage, isFileMessage } from "./offer";

const PAGE = 40;
/** Most changes are at the newest end, and every row may carry a thumbnail. */
const REFRESH_PAGE = 4;

export class FileList {
  rows = $state.raw<FileMessage[]>([]);
  more = $state(false);
  loaded = $state(false);
  failure = $state.raw<AppError | null>(null);

  readonly group: string;
  readonly #api: FilesApi;
  /** Loads run one at a time, so that each fits onto the rows that it began with. */
  #queue = Promise.resolve();

  constructor(api: FilesApi, group: string) {
    this.#api = api;
    this.group = group;
  }

  /** Loads the next page at the old end; at first, the newest one. */
  loadMore(): Promise<void> {
    return this.#enqueue(async () => {
      const page = await this.#page(this.rows.at(-1)?.position ?? null, PAGE);
      this.rows = [...this.rows, ...page.rows];
      this.more = page.more;
    });
  }

  /** Takes note that messages at `from` and after it are new, changed or deleted. */
  handleChanged(from: number): Promise<void> {
    return this.#enqueue(async () => {
      const wanted = Math.max(from, this.rows.at(-1)?.position ?? 0);
      const fresh: FileMessage[] = [];
      let oldest: number | null = null;
      let more = true;
      while (more && (oldest === null || oldest > wanted)) {
        const page = await this.#page(oldest, oldest === null ? REFRESH_PAGE : PAGE);
        fresh.push(...page.rows);
        oldest = fresh.at(-1)?.position ?? 0;
        more = page.more && page.rows.length > 0;
      }
      const kept = more ? this.rows.filter(({ position }) => position < (oldest ?? 0)) : [];
      if (kept.length === 0) this.more = more;
      this.rows = [...fresh, ...kept];
    });
  }

  async #page(before: number | null, limit: number): Promise<{ rows: FileMessage[]; more: boolean }> {
    const { messages, more } = await this.#api.list({ group: this.group, before, limit });
    return { rows: messages.filter(isFileMessage), more };
  }

  #enqueue(load: () => Promise<void>): Promise<void> {
    this.#queue = this.#queue.then(load).then(
      () => {
        this.failure = null;
        this.loaded = true;
      },
      (thrown: unknown) => void (this.failure = asAppError(thrown)),
    );
    return this.#queue;
  }
}
