// The message that each group's composer replies to or edits. It follows that message's edits and
// ends with its deletion, whether or not the message is among the loaded ones. An edit in which
// something was typed stays, without the message's text, so that the typing isn't lost.

import { SvelteMap } from "svelte/reactivity";
import type { Api } from "../api";
import type { MessageView, MessagesChanged } from "../bindings";

export interface Target {
  message: MessageView;
  /** The new text while the message is edited, kept apart from the draft; null for a reply. */
  edit: string | null;
}

export class Composing {
  readonly #api: Api;
  readonly #targets = new SvelteMap<string, Target>();
  readonly #onChange: (group: string, target: Target | null) => void;

  constructor(api: Api, onChange: (group: string, target: Target | null) => void) {
    this.#api = api;
    this.#onChange = onChange;
  }

  target(group: string): Target | null {
    return this.#targets.get(group) ?? null;
  }

  entries(): [string, Target][] {
    return [...this.#targets];
  }

  set(group: string, target: Target | null): void {
    if (target === null) this.#targets.delete(group);
    else this.#targets.set(group, target);
    this.#onChange(group, target);
  }

  async handleMessages({ group, from }: MessagesChanged): Promise<void> {
    const before = this.target(group)?.message;
    if (before === undefined || before.position < from) return;
    const page = await this.#api.messages({ group, before: before.position + 1, limit: 1 }).catch(() => null);
    const target = this.target(group);
    if (page === null || target?.message.id !== before.id) return;
    const message = page.messages.find(({ position }) => position === before.position);
    if (message !== undefined) this.set(group, { ...target, message });
    else if (before.kind === "text" && target.edit !== null && target.edit !== before.text)
      this.set(group, { ...target, message: { ...before, text: "" } });
    else this.set(group, null);
  }
}
