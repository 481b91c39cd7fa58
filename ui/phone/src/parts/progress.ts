// The state of a transfer: a bar, words and buttons. Progress changes in place, because a button
// that is replaced under the finger loses its tap.

import { type Child, h, Part } from "../dom";
import { isFinal } from "../files/feed";
import type { JobState } from "../files/job";
import type { Transfers } from "../files/transfers";
import { isFailure, progressText, stateText } from "../files/words";
import { t } from "../../../src/text";

/** A smaller transfer usually ends before the screen goes dark. */
const LONG_TRANSFER_BYTES = 3_000_000;

/** Where the page gets files from. */
export interface Source {
  transfers: Transfers;
  /** The computer's name. */
  desktop: string;
}

export interface Status {
  state: JobState;
  /** Bytes done and in total, while something is under way. */
  progress: [number, number] | null;
  note?: string;
}

export class Progress {
  readonly #bar = h("progress", { "aria-label": t("page-file-progress-label"), test: "file-progress" });
  readonly #amount = h("p", { class: "amount" });
  readonly #words = h("p", { test: "file-state" });
  readonly #actions = new Part(h("p", { class: "row" }));
  readonly element = h("div", { class: "progress" }, this.#bar, this.#amount, this.#words, this.#actions.element);

  constructor(private readonly source: Source) {}

  /** `actions` is called when `key` differs from the last one. */
  show({ state, progress, note = "" }: Status, key: unknown, actions: () => Child): void {
    const { transfers, desktop } = this.source;
    const [done, total] = progress ?? [0, 0];
    const maySleep = transfers.wakeLock.isDenied && total >= LONG_TRANSFER_BYTES;
    const notes = [maySleep && t("page-file-keep-awake"), note].filter(Boolean).join(" ");
    this.#bar.hidden = this.#amount.hidden = progress === null;
    this.#bar.value = done / Math.max(1, total);
    this.#amount.textContent = progress === null ? "" : progressText(done, total);
    this.#words.textContent = stateText(state, desktop) || notes;
    this.#words.className = isFailure(state) ? "bad" : isFinal(state) ? "unknown" : "";
    this.element.dataset["state"] = state;
    this.#actions.show(key, actions);
  }
}
