// The text that a code stood for. It stays as long as its page does: neither a look at the
// other tab nor another language loses what its sender was told has arrived.

import type { Api } from "../api";
import type { AppError } from "../bindings/AppError";
import type { TakeCode } from "../bindings/TakeCode";

const CANCELLED: AppError = { code: "code-cancelled", args: {} };

export class Reception {
  readonly #api: Api;
  /** What has arrived, until the person has done with it. */
  text = $state<string | null>(null);
  /** Grows with every code, and when one is given up: what comes of an earlier one is nobody's. */
  #turn = 0;
  #isTelling = false;

  constructor(api: Api) {
    this.#api = api;
  }

  /** Waits for a text, which the caller shows before `tell`, or for an offer of files, which is in the app's view. */
  async receive(args: TakeCode): Promise<void> {
    const turn = ++this.#turn;
    this.#isTelling = false;
    const { text } = await this.#api.receiveByCode(args);
    if (turn !== this.#turn) throw CANCELLED;
    this.text = text;
  }

  /** Tells the other side that its text is on the screen. */
  async tell(): Promise<void> {
    const turn = this.#turn;
    this.#isTelling = true;
    try {
      await this.#api.textShown();
    } finally {
      // By now the app may be about another code, which isn't to be dropped for this one.
      if (turn === this.#turn) {
        this.#isTelling = false;
        if (this.text === null) this.#drop();
      }
    }
  }

  /** Stops waiting: what comes later isn't shown, and so the other side isn't told that it was. */
  giveUp(): void {
    this.#turn += 1;
    this.text = null;
    this.#drop();
  }

  /** Forgets what has arrived; in the app too, once the other side was told. */
  forget(): void {
    if (this.text === null) return;
    this.text = null;
    if (!this.#isTelling) this.#drop();
  }

  #drop(): void {
    void this.#api.cancelReceiving().catch(() => undefined);
  }
}
