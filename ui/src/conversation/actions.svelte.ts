// What can be done with the messages of the open group, and which dialog is open about one.

import type { GroupView, MessageView } from "../bindings";
import { copiedText } from "../content";
import { contextMenu, type MenuItem } from "../context_menu.svelte";
import { isFileMessage } from "../files/offer";
import { isObtainable } from "../files/status";
import { canWrite, memberCount } from "../groups";
import { contentMenu } from "../menus";
import { attempt, type Desk } from "../state.svelte";
import { t } from "../text";
import { canEdit, isAuthor } from "./changes";
import { isSameEmoji } from "./reactions";
import { Selection } from "./selection.svelte";

export type MessageDialog = { id: string } & (
  { kind: "details" | "delete" | "deleteForEveryone" } | { kind: "react"; at: DOMRect }
);

/** The conversation that shows the messages. */
export interface ActionsView {
  group(): GroupView;
  /** The loaded messages. */
  messages(): readonly MessageView[];
  focusComposer(): void;
  showMessage(position: number): void;
}

export class MessageActions {
  dialog = $state.raw<MessageDialog | null>(null);

  /** The messages for which a group to forward them to is being chosen. */
  forwarding = $state.raw<MessageView[] | null>(null);

  readonly selection: Selection;
  readonly #desk: Desk;
  readonly #view: ActionsView;

  constructor(desk: Desk, view: ActionsView) {
    this.#desk = desk;
    this.#view = view;
    this.selection = new Selection(() => view.messages());
  }

  get canWrite(): boolean {
    return canWrite(this.#view.group());
  }

  reply(message: MessageView): void {
    this.#compose(message, null);
  }

  edit(message: MessageView): void {
    this.#compose(message, copiedText(message));
  }

  canCopy(message: MessageView): boolean {
    if (!isFileMessage(message)) return copiedText(message) !== "";
    return isObtainable(this.#desk.files.statuses.of(this.#view.group().id, message));
  }

  /** Puts a message's text, image or files on the clipboard, and returns whether it did. */
  async copy(message: MessageView): Promise<boolean> {
    if (isFileMessage(message)) return this.#desk.files.saving.copy(this.#view.group().id, message);
    await this.#desk.api.copyText({ text: copiedText(message) });
    this.#desk.say(t("copied"));
    return true;
  }

  showMessage(position: number): void {
    this.#view.showMessage(position);
  }

  /** Sets this device's reaction, or takes it back if it is that emoji already. */
  async toggleReaction({ position, reactions }: MessageView, emoji: string): Promise<void> {
    const isSet = reactions.some((reaction) => reaction.own && isSameEmoji(reaction.emoji, emoji));
    const at = { group: this.#view.group().id, position };
    this.#desk.trouble = await attempt(() => this.#desk.api.react({ ...at, emoji: isSet ? null : emoji }));
  }

  /** Opens the menu at the pointer, or at the element for which a button or a key asked. */
  openMenu(message: MessageView, source: MouseEvent | HTMLElement): void {
    if (source instanceof HTMLElement)
      contextMenu.openAt(source, this.menu(message, null, source.getBoundingClientRect()));
    else contextMenu.open(source, this.menu(message, source.target, new DOMRect(source.clientX, source.clientY)));
  }

  menu(message: MessageView, target: EventTarget | null, at: DOMRect): MenuItem[] {
    const [group, { id }] = [this.#view.group(), message];
    const show = (dialog: MessageDialog) => () => (this.dialog = dialog);
    const isShared = isAuthor(group, message) && memberCount(group) > 1;
    return [
      ...contentMenu(this.#desk, group.id, message, target),
      this.canWrite && { id: "reply", label: t("message-reply"), run: () => this.reply(message) },
      this.canWrite && { id: "react", label: t("menu-react"), run: show({ kind: "react", id, at }) },
      canEdit(group, message) && { id: "edit", label: t("menu-edit"), run: () => this.edit(message) },
      this.canCopy(message) &&
        this.#desk.files.groups.length > 0 && {
          id: "forward",
          label: t("menu-forward"),
          run: () => (this.forwarding = [message]),
        },
      { id: "select", label: t("menu-select"), run: () => this.selection.toggle(message) },
      { id: "details", label: t("detail-title"), run: show({ kind: "details", id }) },
      {
        id: "delete",
        label: t(isShared ? "menu-delete-here" : "menu-delete"),
        isDangerous: true,
        run: show({ kind: "delete", id }),
      },
      isShared && {
        id: "delete-everywhere",
        label: t("menu-delete-everywhere"),
        isDangerous: true,
        run: show({ kind: "deleteForEveryone", id }),
      },
    ].filter((item) => item !== false);
  }

  #compose(message: MessageView, edit: string | null): void {
    // The selection's bar stands in for the composer.
    this.selection.clear();
    this.#desk.composing.set(this.#view.group().id, { message, edit });
    this.#view.focusComposer();
  }
}
