// Keeps the screen on, because a phone suspends a page soon after its screen goes dark.

export class ScreenWakeLock {
  /** Whether the lock is needed but unavailable, as over plain HTTP or with a low battery. */
  isDenied = false;
  #request: Promise<WakeLockSentinel | null> | null = null;

  constructor(private readonly ondenied: () => void) {}

  /** A browser releases the lock of a hidden page, so this must also be called when it is shown again. */
  set(isNeeded: boolean): void {
    if (isNeeded && globalThis.document?.visibilityState === "visible") {
      if (this.#request === null) void this.#acquire();
      return;
    }
    void this.#request?.then((lock) => lock?.release());
    this.#request = null;
    this.isDenied = false;
  }

  async #acquire(): Promise<void> {
    const request =
      "wakeLock" in navigator ? navigator.wakeLock.request("screen").catch(() => null) : Promise.resolve(null);
    this.#request = request;
    const lock = await request;
    if (this.#request !== request) return;
    lock?.addEventListener("release", () => {
      if (this.#request === request) this.#request = null;
    });
    this.isDenied = lock === null;
    if (this.isDenied) this.ondenied();
  }
}
