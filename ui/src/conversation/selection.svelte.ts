// The messages that are selected in the open group. One that is deleted drops out by itself.

import { SvelteSet } from "svelte/reactivity";
import type { MessageView } from "../bindings";

export class Selection {
  readonly #ids = new SvelteSet<string>();
  readonly #loaded: () => readonly MessageView[];
  /** Where a range begins. */
  #lastPosition = 0;

  /** The selected messages, oldest first. */
  readonly messages: MessageView[];

  constructor(loaded: () => readonly MessageView[]) {
    this.#loaded = loaded;
    this.messages = $derived(this.#ids.size === 0 ? [] : loaded().filter(({ id }) => this.#ids.has(id)));
  }

  get isActive(): boolean {
    return this.messages.length > 0;
  }

  has({ id }: MessageView): boolean {
    return this.#ids.has(id);
  }

  /** With `isRange`, the messages back to the one that was toggled last change with it. */
  toggle(message: MessageView, isRange = false): void {
    const ends = [message.position, isRange && this.isActive ? this.#lastPosition : message.position];
    const range = this.#loaded().filter(
      ({ position }) => position >= Math.min(...ends) && position <= Math.max(...ends),
    );
    const isSelected = !this.has(message);
    for (const { id } of range) {
      if (isSelected) this.#ids.add(id);
      else this.#ids.delete(id);
    }
    this.#lastPosition = message.position;
  }

  clear(): void {
    this.#ids.clear();
  }
}
