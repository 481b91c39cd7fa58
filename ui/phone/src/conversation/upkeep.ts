// Starts the checks and expiries that are due, and holds what the screens need of their records.

import type { KeptMessage } from "../history";
import type { PhoneView } from "../shell/view";
import type { Change, Check } from "./feed";
import { type ShownMessage, withChanges } from "./pending";
import { unexpired } from "./revise";
import type { ConversationStore, GroupRecord } from "./store";

/** A timer stands still while the phone sleeps, so a long wait is split. */
const WAIT_MS_MAX = 60_000;

export class Upkeep {
  #records: readonly GroupRecord[] = [];
  #changes: readonly Change[] = [];
  /** The revision for which this page last asked for a check, by group. */
  readonly #asked = new Map<string, number | null>();
  #clockAheadMs = 0;
  /** Until the computer has answered or can't be reached, a wrong clock would delete too much. */
  #isClockSettled = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** `ondue` has to call `run`. */
  constructor(
    private readonly store: ConversationStore,
    private readonly queue: (check: Check) => Promise<unknown>,
    private readonly ondue: () => void,
  ) {}

  handleView({ status, clockAheadMs }: PhoneView): void {
    const isSettled = this.#isClockSettled || (status !== null && (status.isConnected || status.trouble !== null));
    if (isSettled === this.#isClockSettled && clockAheadMs === this.#clockAheadMs) return;
    [this.#isClockSettled, this.#clockAheadMs] = [isSettled, clockAheadMs];
    this.ondue();
  }

  /** To be called when stored data has changed, before it is read. `stored` are the groups with messages. */
  async run(stored: Iterable<string>): Promise<void> {
    const beganMs = this.#nowMs();
    [this.#records, this.#changes] = await Promise.all([this.store.records(), this.store.changes()]);
    for (const { group, expiresAt, conversation, checked, hasAddressing } of this.#records) {
      // The computer's first answer may have corrected and settled the clock during a wait.
      const nowMs = this.#nowMs();
      if (expiresAt <= nowMs && this.#isClockSettled) {
        await this.store.expire(group, nowMs);
        this.ondue();
      }
      // A check without a revision brings a new tail.
      if (conversation?.revision === checked && !hasAddressing && this.#ask(group, null))
        await this.queue({ type: "check", group, revision: null, held: [] });
      if (conversation === null || conversation.revision === checked || !this.#ask(group, conversation.revision))
        continue;
      const check = await this.store.beginCheck(group);
      if (check !== null) await this.queue(check);
    }
    // The page of release 0.1 stored these messages, and ignored deletions.
    for (const group of stored) {
      if (this.record(group) === undefined && this.#ask(group, null))
        await this.queue({ type: "check", group, revision: null, held: [] });
    }
    clearTimeout(this.#timer);
    const nextMs = Math.min(...this.#records.map(({ expiresAt }) => (expiresAt > beganMs ? expiresAt : Infinity)));
    if (nextMs < Infinity) this.#timer = setTimeout(this.ondue, Math.min(WAIT_MS_MAX, nextMs - this.#nowMs()));
  }

  record(group: string): GroupRecord | undefined {
    return this.#records.find((record) => record.group === group);
  }

  /** Changes when the group's gaps may have to be asked for again. */
  generation(group: string): string {
    const record = this.record(group);
    return `${record?.conversation?.revision} ${record?.checked}`;
  }

  /** Stored messages as they are shown: without what has expired, and with the changes that wait. */
  shown(messages: readonly KeptMessage[]): ShownMessage[] {
    const nowMs = this.#nowMs();
    return messages
      .flatMap((message) => unexpired(message, nowMs) ?? [])
      .map((message) => withChanges(message, this.#changes));
  }

  async dismissDeclined(group: string): Promise<void> {
    await this.store.dismissDeclined(group);
    this.ondue();
  }

  /** Returns whether this page hasn't asked that yet. */
  #ask(group: string, revision: number | null): boolean {
    const isNew = this.#asked.get(group) !== revision;
    this.#asked.set(group, revision);
    return isNew;
  }

  /** By the computer's clock. */
  #nowMs(): number {
    return Date.now() - this.#clockAheadMs;
  }
}
