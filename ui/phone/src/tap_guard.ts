// Postpones redrawing during a tap, which is lost if its button is replaced or moves before the click.

/** Not every press ends in a click, and a resting finger must not keep a deleted message on screen. */
export const TAP_MS_MAX = 1_000;

export class TapGuard {
  #timer: ReturnType<typeof setTimeout> | undefined;
  #postponed: (() => void) | null = null;

  constructor(area: EventTarget) {
    area.addEventListener("pointerdown", () => {
      this.#timer ??= setTimeout(this.#release, TAP_MS_MAX);
    });
    // On a touch screen, the click comes some time after `pointerup`.
    area.addEventListener("click", this.#release);
    area.addEventListener("pointercancel", this.#release);
  }

  /** Calls `redraw` now, or after the current tap unless a later one replaces it. */
  run(redraw: () => void): void {
    if (this.#timer === undefined) redraw();
    else this.#postponed = redraw;
  }

  readonly #release = (): void => {
    const redraw = this.#postponed;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#postponed = null;
    redraw?.();
  };
}
