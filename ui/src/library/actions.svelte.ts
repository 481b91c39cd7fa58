// What can be done with a photo, a file or a link in the Files panel.

import type { AppError, MessageView, TransferView } from "../bindings";
import { contextMenu, type MenuItem } from "../context_menu.svelte";
import { controls } from "../files/actions";
import { type FileMessage, isFileMessage } from "../files/offer";
import { type Action, actionsOf, isObtainable, isUnfinished } from "../files/status";
import { attempt, type Desk } from "../state.svelte";
import { t } from "../text";
import type { Item } from "./items";
import type { Library } from "./library";

/** What a click on a file's row may do, in order of preference. */
const PRIMARY: Action[] = ["open", "show", "download", "save", "saveAs"];

export class ItemActions {
  /** The conversation, where other errors appear, may be hidden behind the panel. */
  failure = $state.raw<AppError | null>(null);
  /** The message whose copy is about to be removed. */
  removing = $state.raw<FileMessage | null>(null);

  readonly #desk: Desk;
  readonly #library: Library;

  constructor(desk: Desk, library: Library) {
    this.#desk = desk;
    this.#library = library;
  }

  transferOf(message: FileMessage): TransferView {
    return this.#desk.files.statuses.of(this.#library.group, message);
  }

  /** What a click on a file does. Null if it leads to the message, whose card explains its state. */
  primaryOf(message: FileMessage): Action | null {
    const transfer = this.transferOf(message);
    const actions = actionsOf(message, transfer, true);
    if (transfer.state === "failed" || (isUnfinished(transfer) && !actions.includes("open"))) return null;
    // A download may take long, so it isn't hidden behind "Open".
    if (actions.includes("download") && !actions.includes("show")) return "download";
    return PRIMARY.find((action) => actions.includes(action)) ?? null;
  }

  /** Opens an item. The viewer's arrows go through `photos`, which follows the filter and deletions. */
  async activate({ kind, position, url }: Item, photos: () => number[] = () => [position]): Promise<void> {
    const { api, files } = this.#desk;
    if (url !== null) return this.#run(() => api.openLink({ url }));
    const { group, messages } = this.#library;
    const message = await messages.loaded(position);
    if (message === undefined || !isFileMessage(message)) return;
    if (kind === "photos") return files.view(group, message, photos);
    const action = this.primaryOf(message);
    if (action === null) this.#showMessage(position);
    else await this.#run(() => files.saving.run(action, group, message));
  }

  /** Opens an item's menu at the pointer, or at its button. */
  openMenu({ position, url }: Item, at: MouseEvent | HTMLElement): void {
    const items = [
      ...(url === null ? this.#fileItems(this.#library.messages.at(position)) : this.#linkItems(url)),
      { id: "show-message", label: t("files-show-message"), run: () => this.#showMessage(position) },
    ].sort((one: MenuItem, other: MenuItem) => Number(one.isDangerous ?? false) - Number(other.isDangerous ?? false));
    if (at instanceof HTMLElement) contextMenu.openAt(at, items);
    else contextMenu.open(at, items);
  }

  #linkItems(url: string): MenuItem[] {
    const desk = this.#desk;
    const copy = async (): Promise<void> => {
      await desk.api.copyText({ text: url });
      desk.say(t("copied"));
    };
    return [
      this.#item("open-link", t("transfer-open"), () => desk.api.openLink({ url })),
      this.#item("copy-link", t("code-copy"), copy),
    ];
  }

  #fileItems(message: MessageView | undefined): MenuItem[] {
    if (message === undefined || !isFileMessage(message)) return [];
    const [{ saving }, { group }, transfer] = [this.#desk.files, this.#library, this.transferOf(message)];
    // Cancelling may have to ask first, which the message's card does.
    const actions = actionsOf(message, transfer, true).filter((action) => action !== "cancel");
    const items = actions.map((action) =>
      this.#item(controls[action].testid, t(controls[action].label), () => saving.run(action, group, message)),
    );
    if (isObtainable(transfer)) items.push(this.#item("copy", t("copy"), () => saving.copy(group, message)));
    if (transfer.isKept && transfer.state === "done") {
      const run = (): void => void (this.removing = message);
      items.push({ id: "file-remove", label: t("files-remove.menu"), isDangerous: true, run });
    }
    return items;
  }

  #item(id: string, label: string, work: () => Promise<unknown>): MenuItem {
    return { id, label, run: () => void this.#run(work) };
  }

  async #run(work: () => Promise<unknown>): Promise<void> {
    this.failure = await attempt(work);
  }

  #showMessage(position: number): void {
    this.#desk.landings += 1;
    this.#desk.openGroup(this.#library.group, position);
  }
}
