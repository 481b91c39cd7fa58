// Uploads one message's files to the computer, chunk by chunk, from wherever the computer has got to.
//
// A browser forgets a picked file when the page reloads, so a copy is stored where that is possible.
// Otherwise the user picks the file again, and checksums of the chunks sent so far show that it is
// the same.

import { type Attachment, prepare } from "./attachment";
import { isFinal } from "./feed";
import { type Checksum, checksumOf, CHUNK_STREAM_BYTES, chunkCount, SALT_BYTES } from "./format";
import { Job, type JobContext } from "./job";
import { FAST_LANES, KEPT_BYTES_MAX, KEPT_SLICE_BYTES, SEALED_AHEAD } from "./limit";
import { decodeListing } from "./listing";
import { Lookahead } from "./lookahead";
import { safeName } from "./name";
import { contentOf, type UploadRecord } from "./outgoing";
import type { Outcome } from "./routes";
import type { RecordKey } from "./store";

export class Upload extends Job {
  /** Whether a reload would lose the file. */
  isVolatile = false;
  #content: Blob | null = null;
  #isFromCopy = false;
  #mayOverlap = true;

  constructor(
    key: RecordKey,
    readonly record: UploadRecord,
    context: JobContext,
  ) {
    super(key, context);
  }

  /** Runs until the upload ends; without `content`, from the stored copy. Rejects if the store fails. */
  async run(content: Blob | null): Promise<void> {
    // The worker loads while the computer reads the offer.
    this.context.cipher.prepare();
    this.#content = content ?? (await this.#readCopy());
    if (content !== null) void this.context.copyTurns.take(() => this.#storeCopy(content));
    while (!this.isStopped) {
      const offer = await this.context.store.offerState(this.key[2]);
      if (offer === "failed") break;
      const attempt = new AbortController();
      const outcome = await this.context.uploadTurns.take(() => this.#sendRest(attempt.signal));
      // An early chunk that is still in flight would hold up the retry until it timed out.
      attempt.abort();
      if ("obstacle" in outcome ? isFinal(outcome.obstacle) : outcome.value >= chunkCount(this.record.files)) break;
      if (this.#content === null) this.show(["checking", "wrongFile"].includes(this.state) ? this.state : "needsFile");
      else if ("value" in outcome) continue;
      // The computer doesn't know a transfer before it has read the offer.
      else this.show(outcome.obstacle === "unknown" && offer !== null ? "running" : outcome.obstacle);
      await this.pause();
    }
    if (!this.isStopped) await this.context.store.remove(this.key);
  }

  /** Continues with files that the user picked again, if they are the same. */
  async resumeWith(picked: readonly File[]): Promise<void> {
    this.show("checking");
    const content = await this.#matching(picked).catch(() => null);
    this.#content = content;
    this.isVolatile = true;
    this.show(content === null ? "wrongFile" : "running");
    this.wake();
  }

  /** Sends chunks for as long as that works, and returns the last answer. */
  async #sendRest(signal: AbortSignal): Promise<Outcome<number>> {
    const { files } = this.record;
    const { routes } = this.context;
    let outcome = await routes.count(files.transfer);
    const [content, end] = [this.#content, chunkCount(files)];
    const sealed = content && new Lookahead((index) => this.#seal(content, index), SEALED_AHEAD, end);
    /** The answers to the chunks in flight, by index. */
    const answers = new Map<number, Promise<Outcome<number>>>();
    while ("value" in outcome && outcome.value < end && !this.isStopped) {
      const index = outcome.value;
      this.doneBytes = Math.min(files.contentBytes, index * CHUNK_STREAM_BYTES);
      if (sealed === null) break;
      const wasEarly = answers.has(index);
      const lanes = this.#mayOverlap && routes.isFast ? FAST_LANES : 1;
      for (let next = index; next < Math.min(index + lanes, end); next += 1) {
        if (answers.has(next)) continue;
        const chunk = await sealed.take(next);
        if (chunk === null || this.isStopped) break;
        answers.set(next, routes.put(files.transfer, next, chunk, signal));
      }
      if (this.isStopped) break;
      const answer = answers.get(index);
      answers.delete(index);
      if (answer === undefined) {
        // A browser refuses to read a file that was changed or deleted after it was picked.
        this.#content = this.#isFromCopy ? null : await this.#readCopy();
        break;
      }
      this.advance(this.doneBytes);
      outcome = await answer;
      if ("value" in outcome && wasEarly && outcome.value <= index) {
        // The chunk overtook an earlier one by so long that the computer dropped it.
        this.#mayOverlap = false;
        return routes.count(files.transfer);
      }
      if ("value" in outcome && outcome.value === index) return { obstacle: "failed" };
    }
    return outcome;
  }

  /** Null if the file can't be read. */
  async #seal(content: Blob, index: number): Promise<Blob | null> {
    const stream = await this.#read(content, index).catch(() => null);
    if (stream === null) return null;
    const { seed, files } = this.record;
    const salt = this.context.random(SALT_BYTES);
    const chunk = await this.context.cipher.run({ kind: "seal", access: files, index, seed, stream, salt });
    await this.context.store.putPart("digest", this.key, index, checksumOf(index, chunk));
    // Chromium sends a Blob faster than an array.
    return new Blob([chunk as Uint8Array<ArrayBuffer>]);
  }

  async #read(content: Blob, index: number): Promise<Uint8Array> {
    const stream = new Blob([this.record.listing as Uint8Array<ArrayBuffer>, content]);
    const start = index * CHUNK_STREAM_BYTES;
    return new Uint8Array(await stream.slice(start, start + CHUNK_STREAM_BYTES).arrayBuffer());
  }

  async #readCopy(): Promise<Blob | null> {
    const copy = new Blob(await this.context.store.parts<Blob>("piece", this.key));
    this.#isFromCopy = true;
    return copy.size === this.record.files.contentBytes ? copy : null;
  }

  async #storeCopy(content: Blob): Promise<void> {
    try {
      if (content.size > KEPT_BYTES_MAX) throw new RangeError("the file is too large to keep");
      for (let at = 0; at < content.size; at += KEPT_SLICE_BYTES) {
        // Read first: some browsers would store a reference to the picked file instead of its bytes.
        const slice = new Blob([await content.slice(at, at + KEPT_SLICE_BYTES).arrayBuffer()]);
        if (!(await this.context.store.putPart("piece", this.key, at, slice))) return;
      }
    } catch {
      // Part of a copy is useless, and may take the room that messages need.
      await this.context.store.removePieces(this.key).catch(() => {});
      this.isVolatile = true;
      this.context.onchange();
    }
  }

  /** The contents of `picked` in the listing's order; null if they differ from those sent so far. */
  async #matching(picked: readonly File[]): Promise<Blob | null> {
    const { listing, files, keepsLocation } = this.record;
    const rest = [...picked];
    const attachments: Attachment[] = [];
    for (const { name, bytes } of decodeListing(listing, files.contentBytes) ?? []) {
      // A gallery may give the same photo another name each time.
      const fitting = rest.filter(({ size }) => size === bytes);
      const file = fitting.find((one) => safeName(one.name) === name) ?? fitting[0];
      if (file === undefined) return null;
      rest.splice(rest.indexOf(file), 1);
      attachments.push(await prepare(file));
    }
    const content = contentOf(attachments, keepsLocation);
    const checksums = await this.context.store.parts<Checksum | Uint8Array>("digest", this.key);
    for (const [place, checksum] of checksums.entries()) {
      // Chunks are sealed concurrently, so a reload can leave a gap among the last checksums.
      const index = "index" in checksum ? checksum.index : place;
      const stream = await this.#read(content, index);
      if (!(await this.context.cipher.run({ kind: "compare", access: files, index, stream, stored: checksum })))
        return null;
    }
    return content;
  }
}
