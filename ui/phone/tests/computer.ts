// The computer's side of the chunk routes, played by a test. The real one is met by the journeys.

import { randomBytes } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import type { BrowserContext, Route } from "playwright-core";
import type { Files, FileState, Offer } from "../src/files/feed";
import { type Access, accessOf, CHUNK_STREAM_BYTES, chunkCount } from "../src/files/format";
import { decodeListing, encodeListing } from "../src/files/listing";
import { openChunk, sealChunk } from "./chunks";

/** How long a chunk of an upload waits for its turn. */
const TURN_MS = 5_000;

interface Transfer {
  access: Access;
  chunks: Uint8Array[];
}

/** A file, or a folder if it has no content. `parent` is the index of its folder. */
export interface TestEntry {
  name: string;
  content?: Buffer;
  parent?: number;
}

export class Computer {
  /** Method and index of each chunk request that was answered, such as "PUT 2". */
  readonly answered: string[] = [];
  /** Requests for this chunk and later ones get no answer. */
  cutFrom = Number.POSITIVE_INFINITY;
  /** This chunk of an upload is held up until the next one overtakes it, which resets this. */
  overtaken: number | null = null;
  /** Otherwise it drops an early chunk, as a computer does once its wait has timed out. */
  waitsForPrevious = true;
  /** What keeps it from serving chunks. */
  blocked: FileState | null = null;
  fetches = 0;
  readonly #transfers = new Map<string, Transfer>();

  static async serve(context: BrowserContext): Promise<Computer> {
    const computer = new Computer();
    await context.route(/\/v1\/transfers\//, (route) => computer.#answer(route));
    return computer;
  }

  /** Takes a phone's offer, and returns what the feed says of it. */
  accept({ seed, listing, caption, thumbnail }: Offer, contentBytes: number): Files {
    const encoded = Buffer.from(listing, "base64url");
    const access = accessOf(Buffer.from(seed, "base64url"), encoded.length, contentBytes);
    this.#transfers.set(access.transfer, { access, chunks: [] });
    const entries = decodeListing(encoded, contentBytes) ?? [];
    const items = entries.map(({ name, bytes }) => ({ name, bytes: bytes ?? 0, isFolder: false }));
    const counts = { itemCount: items.length, fileCount: items.length };
    const image: Files["image"] = thumbnail && [thumbnail.width, thumbnail.height];
    return { ...access, items, ...counts, caption, image, state: "waitingForPhone" };
  }

  /** Makes a transfer of another member. */
  offer(entries: TestEntry[], more: Partial<Files> = {}): Files {
    const encoded = entries.map(({ name, content, parent = -1 }) => {
      const bytes = Buffer.from(encodeListing([{ name, size: 0, lastModified: 0 }]));
      bytes.writeInt32BE(parent);
      bytes.writeBigInt64BE(BigInt(content?.length ?? -1), 4);
      return bytes;
    });
    const [listing, contents] = [Buffer.concat(encoded), entries.flatMap(({ content }) => content ?? [])];
    const [seed, stream] = [randomBytes(32), Buffer.concat([listing, ...contents])];
    const access = accessOf(seed, listing.length, stream.length - listing.length);
    const chunks = Array.from({ length: chunkCount(access) }, (_, index) => {
      const part = stream.subarray(index * CHUNK_STREAM_BYTES, (index + 1) * CHUNK_STREAM_BYTES);
      return sealChunk(seed, access, index, part, randomBytes);
    });
    this.#transfers.set(access.transfer, { access, chunks });
    const top = entries.filter(({ parent }) => parent === undefined);
    const items = top.map(({ name, content }) => ({ name, bytes: content?.length ?? 0, isFolder: !content }));
    const counts = { itemCount: items.length, fileCount: contents.length };
    return { ...access, items, ...counts, caption: "", image: null, state: "ready", ...more };
  }

  chunks({ transfer }: Access): Uint8Array[] {
    return this.#transfers.get(transfer)?.chunks ?? [];
  }

  /** The contents of an upload; null until it is complete. */
  content(access: Access): Buffer | null {
    const chunks = this.chunks(access);
    if (chunks.length < chunkCount(access)) return null;
    const stream = Buffer.concat(chunks.map((chunk, index) => openChunk(access, index, chunk) ?? Buffer.alloc(0)));
    return stream.subarray(access.listingBytes, access.listingBytes + access.contentBytes);
  }

  async #answer(route: Route): Promise<void> {
    const request = route.request();
    const [id = "", place] = new URL(request.url()).pathname.split("/").slice(4);
    const [method, index, chunks] = [request.method(), Number(place), this.#transfers.get(id)?.chunks];
    if (chunks === undefined) return route.fulfill({ status: 410 });
    if (method === "POST") {
      this.fetches += 1;
      return route.fulfill({ status: 202 });
    }
    if (this.blocked !== null) return route.fulfill({ status: 409, headers: { "x-transfer-state": this.blocked } });
    if (index >= this.cutFrom) return route.abort();
    if (method === "PUT") await this.#untilTurn(index, chunks);
    if (place !== undefined) this.answered.push(`${method} ${index}`);
    if (method === "GET" && place !== undefined) return route.fulfill({ body: Buffer.from(chunks[index] ?? []) });
    if (index === chunks.length) chunks.push(request.postDataBuffer() ?? Buffer.alloc(0));
    return route.fulfill({ status: 204, headers: { "x-transfer-chunks": String(chunks.length) } });
  }

  async #untilTurn(index: number, chunks: readonly Uint8Array[]): Promise<void> {
    if (index - 1 === this.overtaken && index > chunks.length) this.overtaken = null;
    const waits = (): boolean => index === this.overtaken || (this.waitsForPrevious && index > chunks.length);
    for (const end = Date.now() + TURN_MS; waits() && Date.now() < end;) await setTimeout(5);
  }
}
