// Files and folders that wait to be sent, and what the app has found out about each.

import { asAppError } from "../api";
import type { AppError } from "../bindings/AppError";
import type { Attachment } from "../bindings/Attachment";
import type { AttachmentPreview } from "../bindings/AttachmentPreview";
import type { FileChanges } from "../bindings/FileChanges";
import type { Api } from "../api";

export interface Row extends Attachment {
  /** Null until the app has measured it. */
  preview: AttachmentPreview | null;
  /** Null unless something is left out. */
  changes: FileChanges | null;
  skipsUnreadable?: boolean;
  failure: AppError | null;
}

export class Attachments {
  rows = $state<Row[]>([]);
  keepLocation = $state(false);
  isSending = $state(false);
  failure = $state.raw<AppError | null>(null);

  readonly #api: Api;
  readonly #measuring = new WeakMap<Row, Promise<unknown>>();

  constructor(api: Api) {
    this.#api = api;
  }

  get ids(): number[] {
    return this.rows.map(({ id }) => id);
  }

  /** How many photos have a location that is removed, unless the user keeps it. */
  get locatedPhotos(): number {
    return this.rows.reduce((all, { preview }) => all + (preview?.locatedPhotos ?? 0), 0);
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
    this.forget(ids);
    // The app forgets all attachments when it locks, which is also when this can fail.
    if (ids.length > 0) void this.#api.removeAttachments({ ids }).catch(() => undefined);
  }

  /**
   * Waits until all are measured. Returns false if a failure or a location that can't be removed turns up
   * only now: the user has to see that before anything is sent.
   */
  protected async finishMeasuring(): Promise<boolean> {
    const unmeasured = this.rows.filter(({ preview }) => preview === null);
    await Promise.all(unmeasured.map((row) => this.#measuring.get(row)));
    return unmeasured.every(({ preview }) => preview !== null && !preview.mayKeepLocation);
  }

  async #measure(row: Row): Promise<void> {
    try {
      if (row.skipsUnreadable) await this.#api.skipUnreadable({ id: row.id });
      row.preview = await this.#api.previewAttachment({ id: row.id });
      if (row.preview.skipped > 0) row.changes = await this.#api.attachmentChanges({ id: row.id });
    } catch (thrown) {
      row.failure = asAppError(thrown);
    }
  }

  protected forget(ids: number[]): void {
    this.rows = this.rows.filter(({ id }) => !ids.includes(id));
  }
}
