// The window's state about files: the preview before sending, the image viewer, the open list of a
// group's files and the statuses of transfers. Decides where a drop or the tray's request goes.

import { SvelteSet } from "svelte/reactivity";
import { type Audience, idsOf, isChoiceOf, sendText } from "../addressing/audience";
import { type DragPosition, dropTargetAt } from "../addressing/drop_targets";
import { asAppError } from "../api";
import type { AppError } from "../bindings/AppError";
import type { Attached } from "../bindings/Attached";
import type { FileDrag } from "../bindings/FileDrag";
import type { GroupView } from "../bindings/GroupView";
import type { MessageView } from "../bindings/MessageView";
import type { MessagesChanged } from "../bindings/MessagesChanged";
import { canWrite } from "../groups";
import type { Kind } from "../library/items";
import type { Library } from "../library/library";
import type { Desk } from "../state.svelte";
import { charactersOver } from "../text_input";
import type { Api } from "../api";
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
  /** The ids of the addressees, if they aren't the composer's; none for everyone. */
  to?: string[] | null;
}

export class Files {
  outgoing = $state.raw<Outgoing | null>(null);
  viewing = $state.raw<Viewing | null>(null);
  /** Whether files that could be attached are dragged over the window. */
  isDraggedOver = $state(false);
  /** The addressees of the overlay's target that they are over. */
  aimedAt = $state.raw<string[] | null>(null);
  /** Counts the previews that were sent, so that the conversation scrolls to its end. */
  sentCount = $state(0);
  /** What the Files panel shows. */
  library: Library | null = null;
  /** The tab that was last chosen there. */
  listedKind: Kind = "photos";

  readonly statuses: Statuses;
  readonly saving: Saving;
  readonly sharp: SharpImages;
  readonly #desk: Desk;
  readonly #api: Api;
  /** Grows with every `close`; attachments that were asked for before one are dropped. */
  #closings = 0;
  /** The targets of the attachments that have been asked for, for example with a file dialog. */
  readonly #awaited = new SvelteSet<Target>();

  constructor(desk: Desk) {
    this.#desk = desk;
    this.#api = desk.api;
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

  /** Whether a preview, or attachments that may open one, go to the devices of a group's composer. */
  sharesChoice(group: string): boolean {
    return [this.outgoing, ...this.#awaited].some((one) => one?.group === group && !one.hasChoice && !one.to);
  }

  handleMessages(change: MessagesChanged): void {
    void this.statuses.handleMessages(change);
    if (this.library?.group === change.group) this.library.refresh(change.from);
    if (this.viewing?.group === change.group) void this.viewing.handleChanged(change.from);
  }

  /** On the start and join pages a dropped file is an invitation's image; elsewhere it is attached. */
  handleDrag(drag: FileDrag): void {
    const desk = this.#desk;
    const { at } = desk.place;
    const isInvitation = (at === "join" || at === "start") && desk.isOpen && this.outgoing === null;
    const { aimedAt } = this;
    if (drag !== "entered") this.aimedAt = null;
    desk.fileDrag = isInvitation ? drag : "left";
    this.isDraggedOver = drag === "entered" && !isInvitation && (this.isForCode || this.target !== null);
    if (drag !== "dropped") return;
    if (!isInvitation) void this.#takeDropped(aimedAt);
    else if (at === "start") desk.go({ at: "join", group: null, invitation: "" });
  }

  /** The app reports the position of a drop just before the drop. */
  handleDragPosition(position: DragPosition): void {
    this.aimedAt = this.isDraggedOver ? dropTargetAt(position) : null;
  }

  /** What is dropped on other devices than the composer's leaves its draft and its reply alone. */
  #dropTarget(to: string[] | null): Target | null {
    const { target } = this;
    if (target === null || to === null || this.outgoing !== null) return target;
    return !target.hasChoice && isChoiceOf(this.#desk.choices.audience(target.group), to) ? target : { ...target, to };
  }

  /** A dropped link goes behind what is being written. */
  async #takeDropped(to: string[] | null): Promise<void> {
    const target = this.#dropTarget(to);
    if (this.isForCode) return this.#desk.parcel.take(this.#api.attachDropped);
    const link = await this.attach(this.#api.attachDropped, target);
    if (link === null || target === null) return;
    const after = (text: string): string => (text === "" || /\s$/.test(text) ? text + link : `${text} ${link}`);
    if (this.outgoing !== null || target.hasChoice || target.to)
      return this.setCaption(after(this.#open(target).caption));
    this.#desk.drafts.keep(target.group, after(this.#draft(target.group)));
    document.getElementById("composer")?.focus();
  }

  /**
   * Opens the preview for the tray, with a choice of group. A copied text becomes its message.
   * Without a group, it is sent with a code. With the id of an `addressee` in the suggested group,
   * the preview is a new one for that device.
   */
  async handleTray(
    source: "sendClipboard" | "sendFile",
    suggested: string | null,
    addressee: string | null = null,
  ): Promise<void> {
    if (addressee !== null) this.close();
    const group = this.groups.find(({ id }) => id === suggested) ?? this.groups[0];
    const target =
      group === undefined ? null : { group: group.id, hasChoice: true, to: addressee === null ? null : [addressee] };
    const ask = source === "sendFile" ? this.#api.attachFiles : this.#api.attachClipboard;
    if (target === null && this.#desk.isOpen) {
      this.#desk.go({ at: "byCode" });
      return this.#desk.parcel.take(ask);
    }
    const text = await this.attach(ask, target);
    if (text === null || target === null) return;
    if (charactersOver(text, group?.maxBodyBytes ?? 0) > 0)
      await this.attach(() => this.#api.attachText({ text }), target);
    else this.#open(target).caption = text;
  }

  /** Adds what `ask` attaches to the preview, which opens if necessary. Returns the clipboard's text, if any. */
  async attach(ask: () => Promise<Attached>, target = this.target): Promise<string | null> {
    if (target === null) {
      this.#report({ code: "input-refused", args: { kind: "file" } });
      return null;
    }
    const closings = this.#closings;
    this.#awaited.add(target);
    try {
      const { attachments, text } = await ask();
      if (closings === this.#closings) {
        if (attachments.length > 0) this.#open(target).add(attachments);
        return text;
      }
      await this.#api.removeAttachments({ ids: attachments.map(({ id }) => id) });
    } catch (thrown) {
      if (closings === this.#closings) this.#report(asAppError(thrown));
    } finally {
      this.#awaited.delete(target);
    }
    return null;
  }

  /** Like `attach`, but the page for sending with a code takes the attachments itself. */
  attachHere(ask: () => Promise<Attached>): Promise<string | null> {
    return this.isForCode ? this.#desk.parcel.attach(ask) : this.attach(ask);
  }

  /** Offers a draft that is too long for a message as a file. It stays the draft until that is sent. */
  async attachDraft(text: string): Promise<void> {
    await this.attach(() => this.#api.attachText({ text }));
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

  /** Each group has its own addressees, and its own choice about the location of photos. */
  chooseGroup(outgoing: Outgoing, group: string): void {
    const chosen: GroupView | null = this.#desk.group(group);
    if (outgoing.to !== null) outgoing.earlierTo.set(outgoing.group, outgoing.to);
    outgoing.group = group;
    outgoing.keepLocation = chosen?.keepsLocation ?? false;
    if (outgoing.hasChoice) outgoing.to = outgoing.earlierTo.get(group) ?? this.#desk.choices.to(group);
  }

  audienceOf({ group, to }: Outgoing): Audience {
    return to === null ? this.#desk.choices.audience(group) : { kind: "chosen", to };
  }

  /** A preview that shares the composer's draft shares its choice too, so both stay together. */
  chooseDevices(outgoing: Outgoing, to: string[]): void {
    outgoing.failure = null;
    if (outgoing.to === null) this.#desk.choices.choose(outgoing.group, to);
    else outgoing.to = to;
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
    const audience = this.audienceOf(outgoing);
    if (audience.kind === "undecided") return;
    outgoing.isSending = true;
    if (outgoing.rows.length === 0) await this.#sendText(outgoing, audience);
    else await this.#sendAttachments(outgoing, audience);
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

  /** Opens the viewer at `message`. Its arrows go through `among`, or else all images of the group. */
  view(group: string, message: FileMessage, among?: () => number[]): void {
    this.viewing = new Viewing(this.#api, group, message, among);
  }

  /** The message that a preview answers: the one that its group's composer was answering. */
  replyOf({ group, to }: Outgoing): MessageView | null {
    const target = to === null ? this.#desk.composing.target(group) : null;
    return target?.edit === null ? target.message : null;
  }

  /** Closes the viewer and the preview. A send that has begun goes on. */
  close(): void {
    const { outgoing } = this;
    this.#closings += 1;
    this.outgoing = null;
    this.viewing = null;
    this.isDraggedOver = false;
    this.aimedAt = null;
    this.saving.answer?.(false);
    if (outgoing?.isSending === false) outgoing.remove(outgoing.ids);
  }

  async #sendText(outgoing: Outgoing, audience: Audience): Promise<void> {
    const { group, caption } = outgoing;
    const replyTo = this.replyOf(outgoing)?.position ?? null;
    outgoing.failure = await sendText(this.#api, { group, text: caption, replyTo }, audience).then(
      () => null,
      asAppError,
    );
  }

  async #sendAttachments(outgoing: Outgoing, audience: Audience): Promise<void> {
    const { drafts } = this.#desk;
    const { group, isCaptionDraft, draftAttachment } = outgoing;
    const draft = this.#draft(group);
    const [{ composing }, replyTo] = [this.#desk, this.replyOf(outgoing)?.position ?? null];
    const sent = await outgoing.send(replyTo, idsOf(audience));
    // What is left of a reply to an addressed message has no other way to name its addressees.
    const hasReplied = audience.kind === "reply" ? outgoing.rows.length === 0 : sent.length > 0;
    if (replyTo !== null && hasReplied) composing.set(group, null);
    const hasDraftLeft = isCaptionDraft ? sent.length > 0 : sent.some((id) => id === draftAttachment);
    // The preview may have been closed meanwhile, and something else typed.
    if (hasDraftLeft && this.#draft(group) === draft) drafts.keep(group, "");
  }

  /** A target with addressees of its own replaces a preview that is for others. */
  #open({ group, hasChoice, to = null }: Target): Outgoing {
    const open = this.outgoing;
    if (open !== null) {
      if (to === null || (open.group === group && isChoiceOf(this.audienceOf(open), to))) return open;
      this.close();
    }
    const outgoing = new Outgoing(this.#api, group, hasChoice);
    this.chooseGroup(outgoing, group);
    if (to !== null) outgoing.to = to;
    outgoing.isCaptionDraft = outgoing.to === null;
    if (outgoing.isCaptionDraft) outgoing.caption = this.#draft(group);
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
