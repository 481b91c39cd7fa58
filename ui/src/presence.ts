// Tells the app what the person sees and that they are there, so that it neither notifies them
// of what is on the screen nor locks while they work.

import type { Api } from "./api";

/** The shortest time between two reports of activity. */
const ACTIVITY_INTERVAL_MS = 10_000;

export class Presence {
  readonly #api: Api;
  #shown: string | null | undefined;
  #showsIssues = false;
  #usedMs = Number.NEGATIVE_INFINITY;

  constructor(api: Api) {
    this.#api = api;
  }

  /** Reports which group's newest messages are on the screen. */
  show(group: string | null): void {
    if (this.#shown === group) return;
    this.#shown = group;
    this.#report();
  }

  /** Reports whether the delivery issues are on the screen. */
  showIssues(areShown: boolean): void {
    if (this.#showsIssues === areShown) return;
    this.#showsIssues = areShown;
    this.#report();
  }

  /** Reports that the person is using the window. */
  noteUse(nowMs: number): void {
    if (nowMs - this.#usedMs < ACTIVITY_INTERVAL_MS) return;
    this.#usedMs = nowMs;
    void this.#api.used().catch(() => undefined);
  }

  #report(): void {
    void this.#api.showing({ group: this.#shown ?? null, issues: this.#showsIssues }).catch(() => undefined);
  }
}
