// The dialog in which one of a message's several files is chosen.

import { formatBytes, t } from "../../../src/text";
import { fileName, h, Part } from "../dom";
import type { Wanted } from "../files/download";
import { FILES_MAX } from "../files/limit";
import { decodeListing, type Entry } from "../files/listing";
import { playerKind } from "../files/media_type";
import { safeName } from "../files/name";
import { openDialog, tieToFiles } from "./dialog";
import { Loader } from "./loader";
import type { Source } from "./progress";
import { confirmLarge, save, savingButtons } from "./saving";
import { sign } from "./signs";
import { mayBeImage, openViewer } from "./viewer";

/** How many entries of a folder are drawn at once. */
const ENTRIES_SHOWN = 100;

/** Lists the files of a folder or of several. `listing` is the range of the listing itself. */
export function openListing(source: Source, listing: Wanted, title: string): void {
  const list = new Part(h("ul", { class: "entries" }));
  const all = new Part(h("p", { class: "row" }));
  const dialog = openDialog("listing", title, list.element, all.element);
  const wantedOf = ({ name, offset, bytes }: Entry): Wanted => ({
    ...listing,
    name: safeName(name),
    offset,
    bytes: bytes ?? 0,
  });
  tieToFiles(dialog, [listing]);
  new Loader(source, [listing], async (contents) => {
    const entries = decodeListing(new Uint8Array(await new Blob(contents).arrayBuffer()), listing.access.contentBytes);
    if (entries === null) return list.element.replaceWith(h("p", { class: "bad" }, t("page-file-damaged")));
    const choose = (entry: Entry): void => {
      const wanted = wantedOf(entry);
      const view = (): void => openViewer(source, [{ wanted }]);
      if (mayBeImage(wanted, false) || playerKind(wanted.name) !== null) return confirmLarge([wanted], view);
      // Its progress is shown in the message.
      dialog.close();
      save(source, [wanted]);
    };
    const [first] = entries;
    const isOneFolder = first?.bytes === null && entries.every((entry) => entry === first || entry.parent !== null);
    const top = isOneFolder ? first : null;
    const browse = (folder: Entry | null, count = ENTRIES_SHOWN): void => {
      const children = entries.filter(({ parent }) => parent === folder);
      const open = (entry: Entry): void => (entry.bytes === null ? browse(entry) : choose(entry));
      const files = children.filter(({ bytes }) => bytes !== null);
      // Folders can't be saved, and "all" must not leave them out.
      const canSaveAll = files.length === children.length && files.length > 1 && files.length <= FILES_MAX;
      all.show(
        entries.indexOf(folder as Entry),
        () => canSaveAll && savingButtons(source, files.map(wantedOf), "listing"),
      );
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
  }).attach(dialog);
}

function entryLine({ name, bytes }: Entry, onclick: () => void): HTMLElement {
  if (bytes === null) return line("listing-folder", sign("folder"), safeName(name), "", onclick);
  return line("listing-file", sign("file"), safeName(name), formatBytes(bytes), onclick);
}

function line(test: string, icon: Node, name: string, about: string, onclick: () => void): HTMLElement {
  const named = h("span", { class: "named" }, fileName(name), about !== "" && h("span", { class: "hint" }, about));
  return h("li", {}, h("button", { type: "button", class: "bare", test, onclick }, icon, named));
}
