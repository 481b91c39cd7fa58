// The newest status of each transfer that changed while the window was open. Kept beside the
// messages, so that progress redraws one card and never the list.

import { SvelteMap } from "svelte/reactivity";
import type { MessagesChanged } from "../bindings/MessagesChanged";
import type { TransferChanged } from "../bindings/TransferChanged";
import type { TransferView } from "../bindings/TransferView";
import type { Api } from "../api";
import type { FileMessage } from "./offer";

export class Statuses {
  readonly #api: Api;
  readonly #latest = new SvelteMap<string, TransferChanged>();

  constructor(api: Api) {
    this.#api = api;
  }

  of(group: string, message: FileMessage): TransferView {
    return this.#latest.get(keyOf(group, message.position))?.transfer ?? message.transfer;
  }

  handleTransfer(change: TransferChanged): void {
    this.#latest.set(keyOf(change.group, change.position), change);
  }

  /** Reads the statuses of changed messages again: they may be deleted, or events were missed. */
  async handleMessages({ group, from }: MessagesChanged): Promise<void> {
    const affected = [...this.#latest].filter(([, known]) => known.group === group && known.position >= from);
    for (const [key, known] of affected) {
      const transfer = await this.#api.fileStatus({ group, position: known.position }).catch(() => null);
      // An event that came meanwhile is at least as new.
      if (this.#latest.get(key) !== known) continue;
      if (transfer === null) this.#latest.delete(key);
      else this.#latest.set(key, { ...known, transfer });
    }
  }
}

function keyOf(group: string, position: number): string {
  return `${group} ${position}`;
}
