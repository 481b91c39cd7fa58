// The files of a message: thumbnail, names, the state of their transfer and what can be done.

import { t } from "../../../src/text";
import { button, type Child, fileName, h, Part } from "../dom";
import type { Download, Wanted } from "../files/download";
import { type Files, isFinal } from "../files/feed";
import type { Upload } from "../files/upload";
import { singleFile, sizeText } from "../files/words";
import { picker } from "./attach";
import { downloadStatus, Progress, type Status } from "./progress";
import { mayBeImage, openListing, openViewer, save, type Saving } from "./saving";
import { sign } from "./signs";

/** Where a message stands. */
export interface Origin {
  group: string;
  /** Null while the computer hasn't listed it. */
  position: number | null;
  /** Whether the computer or one of its phones sent it. */
  isOwn: boolean;
  isFromPhone: boolean;
}

/** A thumbnail is cropped to these proportions at most. */
const ASPECT_MIN = 0.75;
const ASPECT_MAX = 2.5;

const cards = new WeakMap<Element, FilesCard>();

export function filesCard(files: Files, origin: Origin, saving: Saving, caption: Child): HTMLElement {
  const card = new FilesCard(files, origin, saving, caption);
  cards.set(card.element, card);
  card.update();
  return card.element;
}

/** Brings the cards below `root` up to date with their transfers. */
export function updateFilesCards(root: HTMLElement): void {
  for (const element of root.querySelectorAll(".files")) cards.get(element)?.update();
}

/** Chromium holds back what a page without https saves, except for images, audio, video and text. */
function keepNote(download: Download | undefined): string {
  const mayWarn = "chrome" in window && !isSecureContext;
  return mayWarn && download?.state === "done" && !mayBeImage(download.wanted, false) ? t("page-file-keep") : "";
}

class FilesCard {
  readonly element: HTMLElement;
  readonly #picture = new Part(h("div", { class: "thumbnail" }));
  readonly #progress = new Progress();
  /** Those of single files out of several. */
  readonly #downloads = new Part(h("div", {}));
  readonly #bars = new WeakMap<Download, Progress>();
  /** The only file, or else the listing. */
  readonly #wanted: Wanted;

  constructor(
    private readonly files: Files,
    private readonly origin: Origin,
    private readonly saving: Saving,
    caption: Child,
  ) {
    const { transfer, key, signer, listingBytes, contentBytes, items, itemCount, image } = files;
    const name = singleFile(files);
    const range = name === null ? { offset: 0, bytes: listingBytes } : { offset: listingBytes, bytes: contentBytes };
    this.#wanted = {
      group: origin.group,
      access: { transfer, key, signer, listingBytes, contentBytes },
      name,
      ...range,
    };
    const aspect = image === null ? 1 : Math.min(ASPECT_MAX, Math.max(ASPECT_MIN, image[0] / image[1]));
    this.#picture.element.style.aspectRatio = String(aspect);
    const names = items.map(({ name, isFolder }) =>
      h("li", {}, sign(isFolder ? "folder" : image === null ? "file" : "image"), fileName(name)),
    );
    this.element = h(
      "div",
      { class: "files", test: "files" },
      image !== null && this.#picture.element,
      h(
        "ul",
        {},
        names,
        itemCount > items.length && h("li", {}, t("page-file-and-more", { count: itemCount - items.length })),
      ),
      h("p", { class: "amount", test: "file-size" }, sizeText(files)),
      caption,
      this.#downloads.element,
      this.#progress.element,
    );
  }

  update(): void {
    const { transfers, desktop } = this.saving;
    const upload = transfers.upload(this.files.transfer);
    const all = transfers.downloads(this.#wanted);
    // Of several files, the last one keeps a button, in case the browser didn't save it unasked.
    const downloads = all.filter((one) => one.state !== "done" || (this.#wanted.name === null && one === all.at(-1)));
    if (this.files.image !== null) this.#showPicture();
    const [own] = this.#wanted.name === null ? [] : downloads;
    if (upload !== undefined) this.#showUpload(upload);
    else if (own !== undefined) this.#showDownload(this.#progress, own);
    else
      this.#progress.show(
        { ...this.#resting(), note: keepNote(this.#wanted.name === null ? undefined : all[0]) },
        desktop,
        "resting",
        () => this.#actions(),
      );
    this.#showSeveral(this.#wanted.name === null ? downloads : []);
  }

  #showPicture(): void {
    const src = this.saving.transfers.thumbnail(this.origin.group, this.files.transfer, this.origin.position);
    // One that has left the cache stays on screen while it loads again.
    if (src === undefined) return;
    const onclick = (): void => void (this.#canOpen && openViewer(this.saving, this.#wanted));
    this.#picture.element.hidden = src === null;
    // The button below does the same for keyboards and screen readers.
    this.#picture.show(src?.length, () => src !== null && h("img", { src, alt: "", test: "thumbnail", onclick }));
  }

  get #canOpen(): boolean {
    return this.#isOnComputer && mayBeImage(this.#wanted, this.files.image !== null);
  }

  /** Whether the computer has the contents, or may still get them from the relay or a member. */
  get #isOnComputer(): boolean {
    const { state } = this.files;
    return state === "gone" || (!isFinal(state) && state !== "waitingForPhone");
  }

  /** What the computer does with another member's file only matters once it is wanted here. */
  #resting(): Status {
    const { state } = this.files;
    const isShown = this.origin.position !== null && (this.origin.isOwn || isFinal(state)) && state !== "offered";
    return { state: isShown ? state : "ready", progress: null };
  }

  #actions(): Child {
    const { saving, files, origin } = this;
    const wanted = this.#wanted;
    const isUnfinished = ["waitingForPhone", "uploading", "waitingForRelay"].includes(files.state);
    const title = (files.itemCount === 1 && files.items[0]?.name) || sizeText(files);
    const browse = (): void => openListing(saving, wanted, title);
    return [
      this.#canOpen && button("", t("page-file-open"), "file-open", () => openViewer(saving, wanted)),
      this.#isOnComputer &&
        (wanted.name === null
          ? button("", t("page-file-browse"), "file-browse", browse)
          : button("", t("page-file-save"), "file-save", () => save(saving, wanted))),
      origin.isFromPhone && origin.position !== null && isUnfinished && this.#cancelUpload(),
    ];
  }

  #cancelUpload(): HTMLElement {
    const cancel = (): void => void this.saving.transfers.cancelUpload(this.origin.group, this.files.transfer);
    return button("", t("cancel"), "file-cancel", cancel);
  }

  #showUpload(upload: Upload): void {
    const { state, doneBytes, isVolatile } = upload;
    const needsFile = state === "needsFile" || state === "wrongFile";
    const note = isVolatile ? t("page-file-keep-open") : "";
    const status: Status = { state, progress: [doneBytes, this.files.contentBytes], note };
    const input = { multiple: this.files.fileCount > 1 };
    this.#progress.show(status, this.saving.desktop, ["upload", needsFile], () => [
      needsFile && picker(t("page-file-pick-again"), "file-pick", input, (files) => void upload.resumeWith(files)),
      this.#cancelUpload(),
    ]);
  }

  #showDownload(progress: Progress, download: Download): void {
    const { saving } = this;
    const { key, wanted, isOver, state } = download;
    const again = state === "done" ? t("page-file-save") : t("message-retry");
    progress.show(
      { ...downloadStatus(download), note: keepNote(download) },
      saving.desktop,
      ["download", isOver, again, isFinal(state)],
      () => [
        isOver &&
          !isFinal(state) &&
          button("", again, state === "done" ? "file-save" : "file-retry", () => save(saving, wanted)),
        button("", isOver ? t("close") : t("cancel"), "file-cancel", () => void saving.transfers.discard(key)),
      ],
    );
  }

  #showSeveral(downloads: readonly Download[]): void {
    const bars = downloads.map((download) => {
      const isNew = !this.#bars.has(download);
      const bar = this.#bars.get(download) ?? new Progress();
      this.#bars.set(download, bar);
      this.#showDownload(bar, download);
      return { bar, isNew, download };
    });
    const shown = bars.map(({ isNew, download }) => [download.key, isNew]);
    this.#downloads.show(shown, () =>
      bars.map(({ bar, download }) => h("div", { class: "part" }, fileName(download.wanted.name ?? ""), bar.element)),
    );
  }
}
