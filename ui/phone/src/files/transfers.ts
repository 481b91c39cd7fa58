// This tab's uploads and downloads. Starts them, resumes the stored ones, and stops those whose
// record has gone, as it does when another tab cancels one or the group is no longer shared.

import type { Address } from "../addressing/feed";
import type { TextDraft } from "../drafts/store";
import type { Random } from "../link/key";
import type { Queued } from "../shell/store";
import { Cipher } from "./cipher/cipher";
import { Download, downloadName, type DownloadRecord, type Wanted } from "./download";
import type { JobContext } from "./job";
import { FINISHED_LIFE_MS, UNFINISHED_LIFE_MS, UPLOADS_AT_ONCE } from "./limit";
import { type Draft, outgoing, splitDraft, type UploadRecord } from "./outgoing";
import type { ChunkRoutes } from "./routes";
import type { FileStore, RecordKey } from "./store";
import { Thumbnails } from "./thumbnails";
import { Turns } from "./turns";
import { Upload } from "./upload";
import { ScreenWakeLock } from "./wake_lock";

/** Queues requests for the computer, as `PhoneStore.queue`. */
type Queue = (requests: readonly Queued[], rest?: TextDraft) => Promise<boolean>;

/** A member of two groups can use one transfer's id in both. */
function inGroup(group: string, name: string): string {
  return `${group} ${name}`;
}

export class Transfers {
  /** Called at every step of a transfer, far more often than the rest of the page changes. */
  readonly listeners = new Set<() => void>();
  readonly thumbnails: Thumbnails;
  readonly wakeLock: ScreenWakeLock;
  /** By transfer. */
  readonly #uploads = new Map<string, Upload>();
  /** The contents of uploads that are being queued, by transfer. */
  readonly #contents = new Map<string, Blob>();
  readonly #downloads = new Map<string, Download>();
  readonly #context: JobContext;
  #refreshed: Promise<void> = Promise.resolve();

  constructor(
    store: FileStore,
    routes: ChunkRoutes,
    random: Random,
    private readonly queue: Queue,
    private readonly onbroken: (error: unknown) => void,
  ) {
    const onchange = (): void => this.listeners.forEach((listener) => listener());
    const [uploadTurns, copyTurns] = [new Turns(UPLOADS_AT_ONCE), new Turns(UPLOADS_AT_ONCE)];
    this.#context = { store, routes, cipher: new Cipher(), random, onchange, uploadTurns, copyTurns };
    this.thumbnails = new Thumbnails(store, onchange);
    this.wakeLock = new ScreenWakeLock(onchange);
    this.listeners.add(() => this.wakeLock.set(this.#isMoving));
  }

  /** Resumes what an earlier page left unfinished. */
  async start(): Promise<void> {
    await this.#removeDownloads(FINISHED_LIFE_MS);
    for (const [key, record] of await this.#context.store.records<DownloadRecord>("download")) {
      if (!record.isFinished && record.name !== null && !this.#downloads.has(inGroup(key[1], key[2])))
        this.download(record);
    }
    await this.refresh();
  }

  /** To be called when stored data has changed. */
  refresh(): Promise<void> {
    this.thumbnails.refresh();
    this.#refreshed = this.#refreshed
      .then(() => this.#matchDownloads())
      .then(() => this.#matchUploads())
      .catch(this.onbroken);
    return this.#refreshed;
  }

  /** Retries at once, after the network or the tab has come back. */
  wake(): void {
    for (const job of [...this.#uploads.values(), ...this.#downloads.values()]) job.wake();
    void this.refresh();
  }

  /** Resolves to whether the offers are stored, which they are together with `rest`. */
  async send(group: string, draft: Draft, address: Address | undefined, rest?: TextDraft): Promise<boolean> {
    const offers = splitDraft(draft).map((part, index) => {
      // Uploads start in the order of their times.
      const { offer, record, content } = outgoing(group, part, this.#context.random, Date.now() + index);
      this.#contents.set(record.files.transfer, content);
      return { body: offer, upload: record, address };
    });
    if (!(await this.queue(offers, rest))) return false;
    const hasChosen = draft.attachments.some(({ location }) => location === "removed");
    // The offers are queued: a failure here must not look like theirs.
    if (hasChosen) await this.#context.store.setKeepsLocation(group, draft.keepsLocation).catch(() => {});
    await this.refresh();
    return true;
  }

  /** Whether the last photos for a group went with their location. */
  keepsLocation(group: string): Promise<boolean> {
    return this.#context.store.keepsLocation(group).catch(() => false);
  }

  upload(transfer: string): Upload | undefined {
    return this.#uploads.get(transfer);
  }

  /** Cancels a phone's transfer, on the computer too. */
  async cancelUpload(group: string, transfer: string): Promise<void> {
    await this.queue([{ body: { type: "cancelFiles", group, transfer } }]);
    const upload = this.#uploads.get(transfer);
    if (upload !== undefined) await this.#context.store.remove(upload.key);
    await this.refresh();
  }

  /** The URL of a message's thumbnail, as `Thumbnails.url`. A message without a position is ours. */
  thumbnail(group: string, transfer: string, position: number | null): string | null | undefined {
    const ask = (): void => void (position !== null && this.queue([{ body: { type: "thumbnail", group, position } }]));
    return this.thumbnails.url(group, transfer, ask);
  }

  /** Starts a download, unless it is running or done. */
  download(wanted: Wanted): Download {
    const name = inGroup(wanted.group, downloadName(wanted));
    const known = this.#downloads.get(name);
    if (known !== undefined && (!known.isOver || known.state === "done")) return known;
    const download = new Download(wanted, this.#context, () => this.#removeDownloads(0));
    this.#downloads.set(name, download);
    this.#removeDownloads(FINISHED_LIFE_MS).catch(this.onbroken);
    this.#context.onchange();
    return download;
  }

  /** The downloads of a transfer's files. */
  downloads({ group, access }: Wanted): Download[] {
    return [...this.#downloads.values()].filter(
      ({ wanted }) => wanted.group === group && wanted.access.transfer === access.transfer && wanted.name !== null,
    );
  }

  /** Stops a download and deletes what it stored. */
  async discard(key: RecordKey): Promise<void> {
    this.#downloads.get(inGroup(key[1], key[2]))?.stop();
    this.#downloads.delete(inGroup(key[1], key[2]));
    this.#context.onchange();
    await this.#context.store.remove(key);
  }

  /** Waiting for an absent device can take days, and doesn't count. */
  get #isMoving(): boolean {
    const jobs = [...this.#uploads.values(), ...[...this.#downloads.values()].filter(({ isOver }) => !isOver)];
    return jobs.some(({ state }) => state === "running" || state === "downloading");
  }

  async #removeDownloads(finishedLifeMs: number): Promise<void> {
    for (const [key, { atMs, isFinished }] of await this.#context.store.records<DownloadRecord>("download")) {
      if (Date.now() - atMs >= (isFinished ? finishedLifeMs : UNFINISHED_LIFE_MS)) await this.discard(key);
    }
  }

  /** Lets go of finished downloads whose record has gone. A running one notices that itself. */
  async #matchDownloads(): Promise<void> {
    const finished = [...this.#downloads].filter(([, { state }]) => state === "done");
    if (finished.length === 0) return;
    const records = await this.#context.store.records<DownloadRecord>("download");
    for (const [name] of finished)
      if (!records.some(([key]) => inGroup(key[1], key[2]) === name)) this.#downloads.delete(name);
  }

  async #matchUploads(): Promise<void> {
    const records = await this.#context.store.records<UploadRecord>("upload");
    for (const [transfer, upload] of this.#uploads) {
      if (records.some(([, { files }]) => files.transfer === transfer)) continue;
      upload.stop();
      this.#uploads.delete(transfer);
    }
    for (const [key, record] of records.sort(([, one], [, other]) => one.atMs - other.atMs)) {
      const { transfer } = record.files;
      const content = this.#contents.get(transfer) ?? null;
      if (this.#uploads.has(transfer)) this.#uploads.get(transfer)?.wake();
      else if (Date.now() - record.atMs >= UNFINISHED_LIFE_MS) await this.#context.store.remove(key);
      // A hidden tab leaves another tab's upload alone.
      else if (content !== null || document.visibilityState === "visible") this.#startUpload(key, record, content);
    }
    this.#context.onchange();
  }

  #startUpload(key: RecordKey, record: UploadRecord, content: Blob | null): void {
    const upload = new Upload(key, record, this.#context);
    this.#contents.delete(record.files.transfer);
    this.#uploads.set(record.files.transfer, upload);
    upload.run(content).then(() => this.refresh(), this.onbroken);
  }
}
