// A modal dialog that is in the page only while it is open.

import { t } from "../../../src/text";
import { bdi, type Child, h, iconButton } from "../dom";
import type { Wanted } from "../files/download";
import { sign } from "./signs";

/** `name` is its class and test id. Its close button has the test id `NAME-close`. */
export function openDialog(name: string, title: string, ...children: Child[]): HTMLDialogElement {
  const close = iconButton(sign("close"), t("close"), `${name}-close`, () => dialog.close());
  const header = h("header", {}, h("h2", {}, bdi(title)), close);
  const dialog = h("dialog", { class: `sheet ${name}`, "aria-label": title, test: name }, header, children);
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
  return dialog;
}

export function closeDialogs(): void {
  for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog.sheet")) dialog.close();
}

/** Calls `update` now, and at every change of a transfer until the dialog closes. */
export function followWhileOpen(dialog: HTMLDialogElement, listeners: Set<() => void>, update: () => void): void {
  listeners.add(update);
  dialog.addEventListener("close", () => listeners.delete(update));
  update();
}

/** Lets `closeStaleDialogs` close `dialog` when the message of one of `files` is gone. */
export function tieToFiles(dialog: HTMLDialogElement, files: readonly Wanted[]): void {
  dialog.dataset["transfers"] = files.map(({ access }) => access.transfer).join(" ");
}

/** Closes the dialogs that show the files of a transfer which is no longer offered. */
export function closeStaleDialogs(offered: ReadonlySet<string>): void {
  for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog[data-transfers]")) {
    if (dialog.dataset["transfers"]?.split(" ").some((transfer) => !offered.has(transfer))) dialog.close();
  }
}
