// Which of this computer's phones wrote a message. A quote or a search hit only says that it is an own one.

import { SvelteMap } from "svelte/reactivity";
import type { Api } from "./api";
import { readMessage } from "./messages.svelte";
import { cleanName } from "./names";

export class OwnPhones {
  readonly #api: Api;
  readonly #names = new SvelteMap<string, string>();
  readonly #asked = new Set<string>();

  constructor(api: Api) {
    this.#api = api;
  }

  /** The name of the phone that wrote an own message. Null for this computer, and until it is read. */
  nameAt(group: string, position: number): string | null {
    const key = `${group} ${position}`;
    if (!this.#asked.has(key)) void this.#read(key, group, position);
    return this.#names.get(key) ?? null;
  }

  async #read(key: string, group: string, position: number): Promise<void> {
    this.#asked.add(key);
    const message = await readMessage(this.#api, group, position);
    if (message === undefined) this.#asked.delete(key);
    else if (message.via !== null) this.#names.set(key, cleanName(message.via));
  }
}
