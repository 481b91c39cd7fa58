// What can be done with the messages of the open group, and which dialog is open about one.

import type { GroupView, MessageView } from "../bindings";
import { copiedText } from "../content";
import { contextMenu, type MenuItem } from "../context_menu.svelte";
import { canWrite, memberCount } from "../groups";
import { contentMenu } from "../menus";
import { attempt, type Desk } from "../state.svelte";
import { t } from "../text";
import { canEdit, isAuthor } from "./changes";
import { isSameEmoji } from "./reactions";

export type MessageDialog = { id: string } & (
  { kind: "details" | "delete" | "deleteForEveryone" } | { kind: "react"; at: DOMRect }
);

/** The conversation that shows the messages. */
export interface ActionsView {
  group(): GroupView;
  focusComposer(): void;
  showMessage(position: number): void;
}

export class MessageActions {
  dialog = $state.raw<MessageDialog | null>(null);

  readonly #desk: Desk;
  readonly #view: ActionsView;

  constructor(desk: Desk, view: ActionsView) {
    this.#desk = desk;
    this.#view = view;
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

  showMessage(position: number): void {
    this.#view.showMessage(position);
  }

  /** Sets this device's reaction, or takes it back if it is that emoji already. */
  async toggleReaction({ position, reactions }: MessageView, emoji: string): Promise<void> {
    const isSet = reactions.some((reaction) => reaction.own && isSameEmoji(reaction.emoji, emoji));
    const at = { group: this.#view.group().id, position };
    this.#desk.trouble = await attempt(() => this.#desk.api.conversation.react(at, isSet ? null : emoji));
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
    this.#desk.composing.set(this.#view.group().id, { message, edit });
    this.#view.focusComposer();
  }
}
