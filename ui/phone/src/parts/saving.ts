// What happens after a tap on a received file: saving it, viewing it, or choosing one of several.

import { formatBytes, t } from "../../../src/text";
import { describeDevice } from "../device";
import { button, fileName, h, Part } from "../dom";
import type { Download, Wanted } from "../files/download";
import { isFinal } from "../files/feed";
import { readImageHeader } from "../files/image";
import { IMAGE_BYTES_MAX, IOS_DOWNLOAD_BYTES } from "../files/limit";
import { decodeListing, type Entry } from "../files/listing";
import { safeName } from "../files/name";
import { saveAs } from "../files/save";
import type { Transfers } from "../files/transfers";
import { followWhileOpen, openDialog } from "./dialog";
import { downloadStatus, Progress } from "./progress";
import { sign } from "./signs";

/** How many entries of a folder are drawn at once. */
const ENTRIES_SHOWN = 100;

export interface Saving {
  transfers: Transfers;
  desktop: string;
}

/** Downloads a file and hands it to the browser. */
export function save({ transfers }: Saving, wanted: Wanted): void {
  const start = (): void => {
    void transfers.download(wanted).result.then((blob) => blob !== null && saveAs(wanted.name ?? "", blob));
  };
  const isIos = describeDevice(navigator.userAgent, navigator.maxTouchPoints).platform === "iOS";
  if (!isIos || wanted.bytes <= IOS_DOWNLOAD_BYTES) return start();
  const go = button("wide primary", t("page-file-large-go"), "large-go", () => {
    dialog.close();
    start();
  });
  const about = t("page-file-large.about", { size: formatBytes(wanted.bytes) });
  const dialog = openDialog("large", t("page-file-large"), h("p", {}, about), go);
}

/** Whether a file is worth opening in the viewer. Its content decides whether it is displayed. */
export function mayBeImage({ name, bytes }: Wanted, hasThumbnail: boolean): boolean {
  return bytes <= IMAGE_BYTES_MAX && (hasThumbnail || /\.(jpe?g|png|gif|webp)$/i.test(name ?? ""));
}

/** Closes the dialogs that show the files of a transfer which is no longer offered. */
export function closeStaleViewers(isOffered: (transfer: string) => boolean): void {
  for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog[data-transfer]")) {
    if (!isOffered(dialog.dataset["transfer"] ?? "")) dialog.close();
  }
}

/** Shows a download's progress in a dialog, and then what `show` makes of its contents. */
function load(saving: Saving, wanted: Wanted, dialog: HTMLDialogElement, show: (blob: Blob) => Promise<void>): void {
  const { transfers, desktop } = saving;
  const progress = new Progress();
  const earlier = transfers.downloads(wanted);
  let download: Download;
  const start = (): void => {
    download = transfers.download(wanted);
    void download.result.then(async (blob) => {
      if (blob === null || !dialog.open) return;
      await show(blob);
      progress.element.remove();
    });
  };
  start();
  dialog.dataset["transfer"] = wanted.access.transfer;
  dialog.append(progress.element);
  followWhileOpen(dialog, transfers.listeners, () => {
    const canRetry = download.isOver && download.state !== "done" && !isFinal(download.state);
    const retry = (): HTMLElement | false => canRetry && button("", t("message-retry"), "file-retry", start);
    progress.show(downloadStatus(download), desktop, canRetry, retry);
  });
  dialog.addEventListener("close", () => {
    if (download.state !== "done" && !earlier.includes(download)) void transfers.discard(download.key);
  });
}

export function openViewer(saving: Saving, wanted: Wanted): void {
  const name = wanted.name ?? "";
  const frame = h("div", { class: "picture" });
  const dialog = openDialog("viewer", name, frame);
  load(saving, wanted, dialog, async (blob) => {
    const refuse = (): void => frame.replaceChildren(h("p", { test: "viewer-refused" }, t("page-file-no-image")));
    const header = readImageHeader(new Uint8Array(await blob.arrayBuffer()));
    dialog.append(button("wide", t("page-file-save"), "viewer-save", () => saveAs(name, blob)));
    if (header === null) return refuse();
    // The type comes from the content, so a long press that opens the URL shows an image too.
    const src = URL.createObjectURL(new Blob([blob], { type: header.type }));
    dialog.addEventListener("close", () => URL.revokeObjectURL(src));
    frame.replaceChildren(h("img", { src, alt: name, test: "viewer-image", onerror: refuse }));
  });
}

/** Lists the files of a folder or of several. `listing` is the range of the listing itself. */
export function openListing(saving: Saving, listing: Wanted, title: string): void {
  const list = new Part(h("ul", { class: "entries" }));
  const dialog = openDialog("listing", title, list.element);
  load(saving, listing, dialog, async (blob) => {
    const entries = decodeListing(new Uint8Array(await blob.arrayBuffer()), listing.access.contentBytes);
    if (entries === null) return list.element.replaceWith(h("p", { class: "bad" }, t("page-file-damaged")));
    const choose = ({ name, offset, bytes }: Entry): void => {
      const wanted = { ...listing, name: safeName(name), offset, bytes: bytes ?? 0 };
      if (mayBeImage(wanted, false)) return openViewer(saving, wanted);
      // Its progress is shown in the message.
      dialog.close();
      save(saving, wanted);
    };
    const [first] = entries;
    const isOneFolder = first?.bytes === null && entries.every((entry) => entry === first || entry.parent !== null);
    const top = isOneFolder ? first : null;
    const browse = (folder: Entry | null, count = ENTRIES_SHOWN): void => {
      const children = entries.filter(({ parent }) => parent === folder);
      const open = (entry: Entry): void => (entry.bytes === null ? browse(entry) : choose(entry));
      list.show([entries.indexOf(folder as Entry), count], () => [
        folder !== null &&
          folder !== top &&
          line("listing-up", sign("back"), safeName(folder.name), "", () => browse(folder.parent)),
        children.slice(0, count).map((entry) => entryLine(entry, () => open(entry))),
        children.length === 0 && h("li", { class: "hint" }, t("page-file-empty-folder")),
        children.length > count &&
          line("listing-more", sign("down"), t("page-file-more"), "", () => browse(folder, 2 * count)),
      ]);
    };
    browse(top);
  });
}

function entryLine({ name, bytes }: Entry, onclick: () => void): HTMLElement {
  if (bytes === null) return line("listing-folder", sign("folder"), safeName(name), "", onclick);
  return line("listing-file", sign("file"), safeName(name), formatBytes(bytes), onclick);
}

function line(test: string, icon: Node, name: string, about: string, onclick: () => void): HTMLElement {
  const named = h("span", { class: "named" }, fileName(name), about !== "" && h("span", { class: "hint" }, about));
  return h("li", {}, h("button", { type: "button", class: "bare", test, onclick }, icon, named));
}
