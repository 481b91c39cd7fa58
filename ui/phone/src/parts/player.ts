// Plays audio and video with the browser's own controls.

import { t } from "../../../src/text";
import { h } from "../dom";
import type { Wanted } from "../files/download";
import { isMediaContainer, mediaType, playerKind } from "../files/media_type";
import type { Transfers } from "../files/transfers";

/** Plays `content` until `signal` aborts. `onresize` is called when the element's size may have changed. */
export function playback(name: string, content: Blob, signal: AbortSignal, onresize?: () => void): HTMLElement {
  const props = { controls: true, playsinline: true, controlslist: "nodownload", "aria-label": name, test: "player" };
  const media = h(playerKind(name) ?? "audio", props);
  const note = h("p", { class: "hint", role: "status", test: "player-note" });
  const refuse = (): void => {
    media.remove();
    note.textContent = t("page-play-unsupported");
    onresize?.();
  };
  media.onerror = refuse;
  // A browser that lacks only the video's codec plays the sound and reports no error.
  media.onloadeddata = media.onresize = () => {
    note.textContent = media instanceof HTMLVideoElement && media.videoWidth === 0 ? t("page-play-sound-only") : "";
    onresize?.();
  };
  isMediaContainer(content).then((isMedia) => {
    if (signal.aborted) return;
    if (!isMedia) return refuse();
    media.src = URL.createObjectURL(new Blob([content], { type: mediaType(name) }));
    // After a long download the browser may want another tap, which its controls take.
    media.play().catch(() => {});
  }, refuse);
  signal.addEventListener("abort", () => {
    URL.revokeObjectURL(media.src);
    media.removeAttribute("src");
    media.load();
  });
  return h("div", { class: "playback" }, media, note);
}

/** The one file that plays in a conversation. It outlives its row, which is redrawn or scrolled away. */
export class Player {
  /** Holds the playback while its row isn't drawn: a browser pauses media that has left the document. */
  readonly dock = h("div", { hidden: true });
  #current: { transfer: string; stop: AbortController; element: HTMLElement | null } | null = null;

  constructor(private readonly onchange: () => void) {}

  /** Downloads a file and plays it, in place of the previous one. */
  async play(transfers: Transfers, wanted: Wanted): Promise<void> {
    this.stop();
    const current = { transfer: wanted.access.transfer, stop: new AbortController(), element: null };
    this.#current = current;
    const content = await transfers.download(wanted).result;
    if (content === null || this.#current !== current) return;
    this.#current.element = playback(wanted.name ?? "", content, current.stop.signal, this.onchange);
    this.keepInDocument();
    this.onchange();
  }

  /** The transfer that was chosen last, even if its download isn't done. */
  get transfer(): string | null {
    return this.#current?.transfer ?? null;
  }

  get element(): HTMLElement | null {
    return this.#current?.element ?? null;
  }

  /** Must be called in the same task in which rows were removed. */
  keepInDocument(): void {
    if (this.element?.isConnected === false) this.dock.append(this.element);
  }

  stop(): void {
    this.#current?.stop.abort();
    this.element?.remove();
    this.#current = null;
    this.onchange();
  }
}
