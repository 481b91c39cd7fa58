// The dialog that downloads files from the computer and hands them to the share sheet or the browser.

import { t } from "../../../src/text";
import { button, h, Part } from "../dom";
import type { Wanted } from "../files/download";
import { batchLength, isDownloadUnreliable, type Outlet } from "../files/export_plan";
import { mediaType } from "../files/media_type";
import { platform, saveAs } from "../files/save";
import { openDialog, tieToFiles } from "./dialog";
import { Loader } from "./loader";
import type { Source } from "./progress";

/** Chromium drops the downloads after the tenth in one second. */
const DOWNLOAD_PAUSE_MS = 150;

export function openExport(source: Source, files: readonly Wanted[], outlet: Outlet): void {
  const title = (files.length === 1 && files[0]?.name) || t("page-export-files", { count: files.length });
  const dialog = openDialog("export", title);
  tieToFiles(dialog, files);
  new Loader(source, files, (contents) => {
    const named = files.map(
      ({ name }, index) => new File(contents.slice(index, index + 1), name ?? "", { type: mediaType(name) }),
    );
    new Export(dialog, named, outlet).start();
  }).attach(dialog);
}

class Export {
  readonly #platform = platform();
  readonly #notes = new Part(h("div", { class: "notes", role: "status", test: "export-note" }));
  readonly #buttons = new Part(h("div", { class: "notes" }));
  /** How many files were handed over. */
  #done = 0;
  #isBusy = false;
  #isRefused = false;

  constructor(
    private readonly dialog: HTMLDialogElement,
    private readonly files: readonly File[],
    private outlet: Outlet,
  ) {
    dialog.append(this.#notes.element, this.#buttons.element);
  }

  /** A tap permits sharing for a few seconds only, so a longer download needs a second one. */
  start(): void {
    const isTapFresh = "userActivation" in navigator && navigator.userActivation.isActive;
    if (this.outlet === "share" ? isTapFresh : !this.#platform.isIos) void this.#handOver(false);
    else this.#update();
  }

  get #batch(): File[] {
    const rest = this.files.slice(this.#done);
    const sizes = rest.map(({ size }) => size);
    return rest.slice(0, batchLength(sizes, this.outlet, this.#platform));
  }

  async #handOver(isTapped: boolean): Promise<void> {
    if (this.#isBusy) return;
    const files = this.#batch;
    [this.#isBusy, this.#isRefused] = [true, false];
    this.#notes.show("busy", () => h("p", { class: "hint" }, t("page-export-busy")));
    try {
      await (this.outlet === "share" ? navigator.share({ files }) : this.#download(files));
      this.#done += files.length;
    } catch (error) {
      const isCancelled = error instanceof DOMException && error.name === "AbortError";
      if (isCancelled && this.#done === 0) this.dialog.close();
      // An expired tap and a refused file give the same error, so only a new tap tells them apart.
      this.#isRefused = isTapped && !isCancelled;
    }
    this.#isBusy = false;
    if (this.#done === this.files.length) this.dialog.close();
    else this.#update();
  }

  async #download(files: readonly File[]): Promise<void> {
    for (const [index, file] of files.entries()) {
      if (index > 0) await new Promise((resolve) => setTimeout(resolve, DOWNLOAD_PAUSE_MS));
      if (!this.dialog.open) return;
      saveAs(file.name, file);
    }
  }

  #update(): void {
    const [isRefused, count] = [this.#isRefused, this.files.length];
    const isSharing = this.outlet === "share" && !isRefused;
    const isUnreliable = !isSharing && isDownloadUnreliable(this.#platform);
    const next = this.#batch.length;
    const ready = next < count ? t("page-export-part", { done: this.#done, count, next }) : t("page-export-ready");
    const state = [ready, isSharing, isRefused];
    this.#notes.show(state, () => [
      isRefused ? h("p", { class: "bad" }, t("page-export-refused")) : h("p", { class: "hint" }, ready),
      isUnreliable && h("p", { class: "caution" }, t("page-export-home-screen")),
    ]);
    const go = (): void => {
      this.outlet = isSharing ? "share" : "download";
      void this.#handOver(true);
    };
    this.#buttons.show(state, () => {
      if (isUnreliable) return button("wide", t("page-file-large-go"), "export-download", go);
      if (!isSharing) return button("wide primary", t("page-file-save"), "export-download", go);
      return button(
        "wide primary",
        t(this.#platform.isIos ? "page-file-save-share" : "page-file-share"),
        "export-go",
        go,
      );
    });
  }
}
