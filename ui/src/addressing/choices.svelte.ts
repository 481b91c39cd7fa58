// The devices that each group's composer sends to. A choice holds here at once, and the app stores
// it for the next start.
//
// A draft that answers an addressed message isn't for the chosen devices, and must not go to them
// when its reply ends. So a mark is stored after their ids: the position of the answered message, or
// that the user has to choose again. Marks are never passed as addressees.

import { SvelteMap } from "svelte/reactivity";
import { asAppError } from "../api";
import type { AppView, GroupView } from "../bindings";
import type { Target } from "../conversation/composing.svelte";
import { readMessage } from "../messages.svelte";
import type { Desk } from "../state.svelte";
import type { Audience } from "./audience";

const REPLY = "reply:";
const UNDECIDED = "undecided";

interface Choice {
  to: string[];
  mark: string | null;
}

export class Choices {
  readonly #desk: Desk;
  readonly #choices = new SvelteMap<string, Choice>();
  #saved: Promise<unknown> = Promise.resolve();

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  /** Resolves once the app has answered for every change so far. */
  get saved(): Promise<unknown> {
    return this.#saved;
  }

  /** Takes over what the app has stored. Later views may be older than the choice here. */
  handleView({ groups }: AppView): void {
    for (const { id, sendTo } of groups as GroupView[]) {
      if (sendTo === undefined || this.#choices.has(id)) continue;
      const mark = sendTo.find((one) => one === UNDECIDED || one.startsWith(REPLY)) ?? null;
      this.#choices.set(id, { to: sendTo.filter((one) => one !== mark), mark });
      if (mark?.startsWith(REPLY)) void this.#reopenReply(id, mark);
    }
  }

  /** The ids that were chosen last; none for everyone. */
  to(group: string): string[] {
    return this.#of(group).to;
  }

  /** Who gets the group's draft. */
  audience(group: string): Audience {
    const names = repliesGoTo(this.#desk.composing.target(group));
    if (names !== undefined) return { kind: "reply", names };
    const { to, mark } = this.#of(group);
    return mark !== null && this.#hasDraft(group) ? { kind: "undecided" } : { kind: "chosen", to };
  }

  choose(group: string, to: string[]): void {
    this.#set(group, { to, mark: null });
  }

  /** Keeps the draft from being sent until the user has chosen. */
  askAgain(group: string): void {
    this.#set(group, { to: this.to(group), mark: UNDECIDED });
  }

  /** Follows the message that the composer answers or edits. */
  handleTarget(group: string, target: Target | null): void {
    const { to, mark } = this.#of(group);
    if (target !== null && repliesGoTo(target) !== undefined)
      this.#set(group, { to, mark: `${REPLY}${target.message.position}` });
    else if (mark !== null) this.askAgain(group);
  }

  /** Returns to the chosen devices, because the marked draft has gone out or was emptied. */
  endDraft(group: string): void {
    if (this.#of(group).mark === null || this.audience(group).kind === "reply") return;
    // Otherwise a crash could bring the draft back without its mark.
    this.#desk.drafts.flush();
    this.choose(group, this.to(group));
  }

  /** Whether a mark is left over from a draft that no longer exists. */
  isMarkStale(group: string): boolean {
    return (
      this.#of(group).mark !== null && this.audience(group).kind === "chosen" && !this.#desk.drafts.isLeaving(group)
    );
  }

  #hasDraft(group: string): boolean {
    const { drafts, files } = this.#desk;
    return files.sharesChoice(group) || drafts.text(group, this.#desk.group(group)?.draft ?? "") !== "";
  }

  #of(group: string): Choice {
    return this.#choices.get(group) ?? { to: [], mark: null };
  }

  #set(group: string, choice: Choice): void {
    const stored = storedForm(choice);
    if (stored.join() === storedForm(this.#of(group)).join()) return;
    this.#choices.set(group, choice);
    // One after the other, so that the last choice is the one that stays.
    this.#saved = this.#saved
      .then(() => this.#desk.api.setSendTo({ group, to: stored }))
      .catch((thrown: unknown) => (this.#desk.trouble = asAppError(thrown)));
  }

  async #reopenReply(group: string, mark: string): Promise<void> {
    const { api, composing } = this.#desk;
    const message = await readMessage(api, group, Number(mark.slice(REPLY.length)));
    const isUntouched = this.#of(group).mark === mark && composing.target(group) === null;
    if (message !== undefined && isUntouched) composing.set(group, { message, edit: null });
  }
}

function repliesGoTo(target: Target | null): string[] | undefined {
  return target?.edit === null ? target.message.addressed?.repliesGoTo : undefined;
}

function storedForm({ to, mark }: Choice): string[] {
  return mark === null ? to : [...to, mark];
}
