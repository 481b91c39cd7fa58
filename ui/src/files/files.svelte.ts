// The window's state about files: the preview before sending, the image viewer, the open list of a
// group's files and the statuses of transfers. Decides where a drop or the tray's request goes.

import { asAppError } from "../api";
import type { AppError } from "../bindings/AppError";
import type { Attached } from "../bindings/Attached";
import type { FileDrag } from "../bindings/FileDrag";
import type { GroupJson } from "../bindings/GroupJson";
import type { GroupView } from "../bindings/GroupView";
import type { MessageView } from "../bindings/MessageView";
import type { MessagesChanged } from "../bindings/MessagesChanged";
import { canWrite } from "../groups";
import type { Desk } from "../state.svelte";
import { charactersOver } from "../text_input";
import type { FilesApi } from "./api";
import type { FileList } from "./list.svelte";
import type { FileMessage } from "./offer";
import { Outgoing } from "./outgoing.svelte";
import { Saving } from "./saving.svelte";
import { SharpImages } from "./sharp_images";
import { Statuses } from "./statuses";
import { Viewing } from "./viewing.svelte";

/** Where attachments are to go. With `hasChoice`, the group is only a suggestion. */
export interface Target {
  group: string;
  hasChoice: boolean;
}

export class Files {
  outgoing = $state.raw<Outgoing | null>(null);
  viewing = $state.raw<Viewing | null>(null);
  /** Whether files that could be attached are dragged over the window. */
  isDraggedOver = $state(false);
  /** Counts the previews that were sent, so that the conversation scrolls to its end. */
  sentCount = $state(0);
  /** The list that the Files panel shows. */
  list: FileList | null = null;

  readonly statuses: Statuses;
  readonly saving: Saving;
  readonly sharp: SharpImages;
  readonly #desk: Desk;
  readonly #api: FilesApi;
  /** Grows with every `close`; attachments that were asked for before one are dropped. */
  #closings = 0;

  constructor(desk: Desk) {
    this.#desk = desk;
    this.#api = desk.api.files;
    this.statuses = new Statuses(this.#api);
    this.saving = new Saving(desk);
    this.sharp = new SharpImages(this.#api);
  }

  /** The groups that take messages. */
  get groups(): GroupView[] {
    return this.#desk.view?.screen === "ready" ? this.#desk.view.groups.filter(canWrite) : [];
  }

  /** Where attachments would go now: to the open preview, the open group, or one to be chosen. */
  get target(): Target | null {
    if (this.outgoing !== null) return this.outgoing;
    const { place } = this.#desk;
    const open = this.groups.find(({ id }) => place.at === "group" && id === place.group);
    const group = open ?? this.groups[0];
    return group === undefined ? null : { group: group.id, hasChoice: open === undefined };
  }

  /** Whether attachments would go to the page for sending with a code. */
  get isForCode(): boolean {
    return this.#desk.isOpen && this.#desk.place.at === "byCode" && this.outgoing === null;
  }

  handleMessages(change: MessagesChanged): void {
    void this.statuses.handleMessages(change);
    if (this.list?.group === change.group) void this.list.handleChanged(change.from);
    if (this.viewing?.group === change.group) void this.viewing.handleChanged(change.from);
  }

  /** On the start and join pages a dropped file is an invitation's image; elsewhere it is attached. */
  handleDrag(drag: FileDrag): void {
    const desk = this.#desk;
    const { at } = desk.place;
    const isInvitation = (at === "join" || at === "start") && desk.isOpen && this.outgoing === null;
    desk.fileDrag = isInvitation ? drag : "left";
    this.isDraggedOver = drag === "entered" && !isInvitation && (this.isForCode || this.target !== null);
    if (drag !== "dropped") return;
    if (!isInvitation) void this.#takeDropped();
    else if (at === "start") desk.go({ at: "join", group: null, invitation: "" });
  }

  /** A dropped link goes behind what is being written. */
  async #takeDropped(): Promise<void> {
    const { target } = this;
    if (this.isForCode) return this.#desk.parcel.take(this.#api.attachDropped);
    const link = await this.attach(this.#api.attachDropped, target);
    if (link === null || target === null) return;
    const after = (text: string): string => (text === "" || /\s$/.test(text) ? text + link : `${text} ${link}`);
    if (this.outgoing !== null || target.hasChoice) return this.setCaption(after(this.#open(target).caption));
    this.#desk.drafts.keep(target.group, after(this.#draft(target.group)));
    document.getElementById("composer")?.focus();
  }

  /**
   * Opens the preview for the tray, with a choice of group. A copied text becomes its message.
   * Without a group, it is sent with a code.
   */
  async handleTray(source: "sendClipboard" | "sendFile", suggested: string | null): Promise<void> {
    const group = this.groups.find(({ id }) => id === suggested) ?? this.groups[0];
    const target = group === undefined ? null : { group: group.id, hasChoice: true };
    const ask = source === "sendFile" ? this.#api.attachFiles : this.#api.attachClipboard;
    if (target === null && this.#desk.isOpen) {
      this.#desk.go({ at: "byCode" });
      return this.#desk.parcel.take(ask);
    }
    const text = await this.attach(ask, target);
    if (text === null || target === null) return;
    if (charactersOver(text, group?.maxBodyBytes ?? 0) > 0) await this.attach(() => this.#api.attachText(text), target);
    else this.#open(target).caption = text;
  }

  /** Adds what `ask` attaches to the preview, which opens if necessary. Returns the clipboard's text, if any. */
  async attach(ask: () => Promise<Attached>, target = this.target): Promise<string | null> {
    if (target === null) {
      this.#report({ code: "input-refused", args: { kind: "file" } });
      return null;
    }
    const closings = this.#closings;
    try {
      const { attachments, text } = await ask();
      if (closings === this.#closings) {
        if (attachments.length > 0) this.#open(target).add(attachments);
        return text;
      }
      await this.#api.detach(attachments.map(({ id }) => id));
    } catch (thrown) {
      if (closings === this.#closings) this.#report(asAppError(thrown));
    }
    return null;
  }

  /** Like `attach`, but the page for sending with a code takes the attachments itself. */
  attachHere(ask: () => Promise<Attached>): Promise<string | null> {
    return this.isForCode ? this.#desk.parcel.attach(ask) : this.attach(ask);
  }

  /** Offers a draft that is too long for a message as a file. It stays the draft until that is sent. */
  async attachDraft(text: string): Promise<void> {
    await this.attach(() => this.#api.attachText(text));
    const { outgoing } = this;
    if (outgoing === null) return;
    outgoing.caption = "";
    outgoing.isCaptionDraft = false;
    outgoing.draftAttachment = outgoing.rows.at(-1)?.id ?? null;
  }

  /**
   * Takes over a paste of files or an image. The app reads the clipboard, because WebKitGTK gives the
   * page neither. If it finds a text after all, that goes into the field.
   */
  handlePaste(event: ClipboardEvent & { currentTarget: HTMLTextAreaElement }): void {
    const { clipboardData: data, currentTarget: field } = event;
    const hasFiles = data?.types.some((type) => type === "Files" || type === "text/uri-list");
    if (data?.getData("text/plain") && !hasFiles) return;
    event.preventDefault();
    const ask = (): Promise<Attached> =>
      this.#api.attachClipboard().catch((thrown: unknown) => {
        if (asAppError(thrown).code === "clipboard-empty") return { attachments: [], text: null };
        throw thrown;
      });
    void this.attachHere(ask).then((text) => {
      if (text === null) return;
      field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
      field.dispatchEvent(new Event("input", { bubbles: true }));
    });
  }

  /** Each group has its own choice about the location of photos. */
  chooseGroup(outgoing: Outgoing, group: string): void {
    const chosen: GroupJson | null = this.#desk.group(group);
    outgoing.group = group;
    outgoing.keepLocation = chosen?.keepsLocation ?? false;
  }

  setCaption(caption: string): void {
    const { outgoing } = this;
    if (outgoing === null) return;
    outgoing.caption = caption;
    outgoing.failure = null;
    if (outgoing.isCaptionDraft) this.#desk.drafts.keep(outgoing.group, caption);
  }

  /** Sends the preview and shows its group. What couldn't be sent stays in it. */
  async send(): Promise<void> {
    const { outgoing } = this;
    if (outgoing === null || outgoing.isSending) return;
    outgoing.isSending = true;
    if (outgoing.rows.length === 0) await this.#sendText(outgoing);
    else await this.#sendAttachments(outgoing);
    outgoing.isSending = false;
    const { group, failure, rows } = outgoing;
    if (this.outgoing !== outgoing) {
      outgoing.remove(rows.map(({ id }) => id));
      if (failure !== null) this.#desk.trouble = failure;
    } else if (failure === null && rows.length === 0) {
      this.outgoing = null;
      this.sentCount += 1;
      this.#desk.endWelcome(group);
      if (outgoing.hasChoice) this.#desk.openGroup(group);
    }
  }

  /** Opens the viewer at `message`. */
  view(group: string, message: FileMessage): void {
    this.viewing = new Viewing(this.#api, group, message);
  }

  /** The message that a preview answers: the one that its group's composer was answering. */
  replyOf({ group, hasChoice }: Outgoing): MessageView | null {
    const target = hasChoice ? null : this.#desk.composing.target(group);
    return target?.edit === null ? target.message : null;
  }

  /** Closes the viewer and the preview. A send that has begun goes on. */
  close(): void {
    const { outgoing } = this;
    this.#closings += 1;
    this.outgoing = null;
    this.viewing = null;
    this.isDraggedOver = false;
    this.saving.answer?.(false);
    if (outgoing?.isSending === false) outgoing.remove(outgoing.ids);
  }

  async #sendText(outgoing: Outgoing): Promise<void> {
    outgoing.failure = await this.#desk.api.sendMessage(outgoing.group, outgoing.caption).then(() => null, asAppError);
  }

  async #sendAttachments(outgoing: Outgoing): Promise<void> {
    const { drafts } = this.#desk;
    const { group, isCaptionDraft, draftAttachment } = outgoing;
    const draft = this.#draft(group);
    const [{ composing }, replyTo] = [this.#desk, this.replyOf(outgoing)?.position ?? null];
    const sent = await outgoing.send(replyTo);
    if (replyTo !== null && sent.length > 0) composing.set(group, null);
    const hasDraftLeft = isCaptionDraft ? sent.length > 0 : sent.some((id) => id === draftAttachment);
    // The preview may have been closed meanwhile, and something else typed.
    if (hasDraftLeft && this.#draft(group) === draft) drafts.keep(group, "");
  }

  #open({ group, hasChoice }: Target): Outgoing {
    if (this.outgoing !== null) return this.outgoing;
    const outgoing = new Outgoing(this.#api, group, hasChoice);
    this.chooseGroup(outgoing, group);
    outgoing.isCaptionDraft = !hasChoice;
    if (!hasChoice) outgoing.caption = this.#draft(group);
    this.viewing = null;
    this.outgoing = outgoing;
    return outgoing;
  }

  #draft(group: string): string {
    return this.#desk.drafts.text(group, this.#desk.group(group)?.draft ?? "");
  }

  #report(error: AppError): void {
    if (this.outgoing === null) this.#desk.trouble = error;
    else this.outgoing.failure = error;
  }
}
