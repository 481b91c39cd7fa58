// What the preview holds until it is sent: attachments, a caption and the group that gets them.

import { asAppError } from "../api";
import type { AppError } from "../bindings/AppError";
import type { Attachment } from "../bindings/Attachment";
import type { AttachmentPreview } from "../bindings/AttachmentPreview";
import type { FileChanges } from "../bindings/FileChanges";
import type { FilesApi } from "./api";

export interface Row extends Attachment {
  /** Null until the app has measured it. */
  preview: AttachmentPreview | null;
  /** Null unless something is left out. */
  changes: FileChanges | null;
  skipsUnreadable?: boolean;
  failure: AppError | null;
}

export class Outgoing {
  rows = $state<Row[]>([]);
  group = $state("");
  caption = $state("");
  keepLocation = $state(false);
  isSending = $state(false);
  failure = $state.raw<AppError | null>(null);

  /** Whether the user chooses the group, because the files didn't come through a conversation. */
  readonly hasChoice: boolean;
  /** Whether the caption is the group's draft, so that cancelling leaves it in the composer. */
  isCaptionDraft = false;
  /** The attachment that holds the group's draft, which was too long for a message. */
  draftAttachment: number | null = null;

  readonly #api: FilesApi;
  readonly #measuring = new WeakMap<Row, Promise<unknown>>();

  constructor(api: FilesApi, group: string, hasChoice: boolean) {
    this.#api = api;
    this.group = group;
    this.hasChoice = hasChoice;
  }

  add(attachments: Attachment[]): void {
    this.failure = null;
    const first = this.rows.length;
    this.rows.push(...attachments.map((one) => ({ ...one, preview: null, changes: null, failure: null })));
    for (const row of this.rows.slice(first)) this.#measuring.set(row, this.#measure(row));
  }

  /** Measures a folder again, without the files that can't be read. */
  skipUnreadable(row: Row): void {
    row.failure = null;
    row.skipsUnreadable = true;
    this.#measuring.set(row, this.#measure(row));
  }

  remove(ids: number[]): void {
    this.failure = null;
    this.#forget(ids);
    // The app forgets all attachments when it locks, which is also when this can fail.
    if (ids.length > 0) void this.#api.detach(ids).catch(() => undefined);
  }

  /**
   * Sends the attachments and returns the ids of those that went out. The rest stay, with `failure` set.
   * Nothing goes out if a location that can't be removed turns up only now: the user has to see that first.
   */
  async send(replyTo: number | null): Promise<number[]> {
    const ids = this.rows.map(({ id }) => id);
    const unmeasured = this.rows.filter(({ preview }) => preview === null);
    await Promise.all(unmeasured.map((row) => this.#measuring.get(row)));
    if (unmeasured.some(({ preview }) => preview === null || preview.mayKeepLocation)) return [];
    const { group, caption, keepLocation } = this;
    const args = { group, ids, caption: caption.trim() === "" ? "" : caption, keepLocation };
    const hasChosen = this.rows.some(({ preview }) => preview !== null && preview.locatedPhotos > 0);
    const sending = replyTo === null ? this.#api.send(args) : this.#api.reply(args, replyTo);
    const { sent, error } = await sending.catch((thrown: unknown) => ({ sent: [], error: asAppError(thrown) }));
    // A choice that can't be stored is only asked for again.
    if (hasChosen && sent.length > 0) await this.#api.setKeepsLocation(group, keepLocation).catch(() => undefined);
    this.#forget(sent);
    this.failure = error;
    if (sent.length > 0) this.caption = "";
    return sent;
  }

  async #measure(row: Row): Promise<void> {
    try {
      if (row.skipsUnreadable) await this.#api.skipUnreadable(row.id);
      row.preview = await this.#api.preview(row.id);
      if (row.preview.skipped > 0) row.changes = await this.#api.previewChanges(row.id);
    } catch (thrown) {
      row.failure = asAppError(thrown);
    }
  }

  #forget(ids: number[]): void {
    this.rows = this.rows.filter(({ id }) => !ids.includes(id));
  }
}
