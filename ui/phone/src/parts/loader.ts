// Downloads files for a dialog, one after the other, and shows their progress.

import { t } from "../../../src/text";
import { button } from "../dom";
import type { Download, Wanted } from "../files/download";
import { isFinal } from "../files/feed";
import { Progress, type Source } from "./progress";

export class Loader {
  readonly element: HTMLElement;
  readonly #progress: Progress;
  readonly #contents: Blob[] = [];
  /** A download that was running before isn't this loader's to discard. */
  #current: { download: Download; isOwn: boolean } | null = null;
  #isStopped = false;

  /** `onload` gets the contents in order, unless the loader was stopped. */
  constructor(
    private readonly source: Source,
    private readonly files: readonly Wanted[],
    private readonly onload: (contents: Blob[]) => unknown,
  ) {
    this.#progress = new Progress(source);
    this.element = this.#progress.element;
    source.transfers.listeners.add(this.#update);
    void this.#run();
  }

  /** Shows the progress in `dialog`, and stops when that closes. */
  attach(dialog: HTMLDialogElement): void {
    dialog.append(this.element);
    dialog.addEventListener("close", () => this.stop());
  }

  stop(): void {
    const [{ transfers }, current] = [this.source, this.#current];
    [this.#isStopped, this.#current] = [true, null];
    transfers.listeners.delete(this.#update);
    this.element.remove();
    if (current?.isOwn && current.download.state !== "done") void transfers.discard(current.download.key);
  }

  async #run(): Promise<void> {
    const { transfers } = this.source;
    for (const wanted of this.files.slice(this.#contents.length)) {
      const earlier = transfers.downloads(wanted);
      const download = transfers.download(wanted);
      this.#current = { download, isOwn: !earlier.includes(download) };
      this.#update();
      const content = await download.result;
      if (content === null || this.#isStopped) return;
      this.#contents.push(content);
      this.#current = null;
    }
    this.stop();
    this.onload(this.#contents);
  }

  readonly #update = (): void => {
    if (this.#current === null) return;
    const { state, isOver, doneBytes } = this.#current.download;
    const done = this.#contents.reduce((sum, { size }) => sum + size, doneBytes);
    const total = this.files.reduce((sum, { bytes }) => sum + bytes, 0);
    const hasFailed = isOver && state !== "done";
    const canRetry = hasFailed && !isFinal(state);
    const retry = (): HTMLElement | false =>
      canRetry && button("", t("message-retry"), "file-retry", () => void this.#run());
    this.#progress.show({ state, progress: hasFailed ? null : [done, total] }, canRetry, retry);
  };
}
