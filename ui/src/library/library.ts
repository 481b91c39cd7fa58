// A group's photos, files and links, for as long as the Files panel is open.

import type { AppError } from "../bindings";
import type { Api } from "../api";
import { Index } from "./index.svelte";
import type { Item } from "./items";
import { Messages } from "./messages.svelte";

export class Library {
  readonly group: string;
  readonly messages: Messages;
  readonly #indexes: Index[];

  constructor(api: Api, group: string) {
    this.group = group;
    this.messages = new Messages((positions) => api.messagesAt({ group, positions }));
    this.#indexes = [
      new Index("files", (before, limit) => api.fileIndex({ group, before, limit })),
      new Index("urls", (before, limit) => api.urlIndex({ group, before, limit })),
    ];
  }

  get items(): Item[] {
    return this.#indexes.flatMap(({ items }) => items);
  }

  get isComplete(): boolean {
    return this.#indexes.every(({ isComplete }) => isComplete);
  }

  get failure(): AppError | null {
    return [...this.#indexes, this.messages].find(({ failure }) => failure !== null)?.failure ?? null;
  }

  /** Takes note that messages at `from` and after it are new, changed or deleted. */
  refresh(from: number): void {
    for (const part of [...this.#indexes, this.messages]) void part.refresh(from);
  }

  close(): void {
    for (const index of this.#indexes) index.close();
  }
}
