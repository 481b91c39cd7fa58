// The routes that carry chunks between this phone and its computer (docs/wire/link.md). Owns their
// addresses and the form of their answers.

import type { LinkAddress } from "../shell/http";
import { type FileState, readFileState } from "./feed";
import { CHUNK_REQUEST_MS } from "./limit";

/** Why a request achieved nothing. `unknown`: the computer has no such transfer for this phone. */
export type Obstacle = FileState | "offline" | "unknown";

export type Outcome<Value> = { value: Value } | { obstacle: Obstacle };

const OBSTACLES: Record<number, Obstacle> = { 404: "unknown", 410: "unknown", 413: "damaged", 422: "damaged" };

export class ChunkRoutes {
  /** Uploads take turns, so that the browser has connections left for the link. */
  #lastPut: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly base: URL,
    private readonly address: () => Promise<LinkAddress | null>,
  ) {}

  /** How many chunks of this phone's upload the computer has. */
  count(transfer: string): Promise<Outcome<number>> {
    return this.#request("GET", transfer, null, readCount);
  }

  /** Returns the same as `count`. */
  put(transfer: string, index: number, chunk: Uint8Array): Promise<Outcome<number>> {
    const put = this.#lastPut.then(() => this.#request("PUT", `${transfer}/${index}`, chunk, readCount));
    this.#lastPut = put;
    return put;
  }

  get(transfer: string, index: number): Promise<Outcome<Uint8Array>> {
    const read = async (response: Response): Promise<Uint8Array> => new Uint8Array(await response.arrayBuffer());
    return this.#request("GET", `${transfer}/${index}`, null, read);
  }

  /** Asks the computer to download a transfer from the group's relay. */
  fetch(transfer: string): Promise<Outcome<null>> {
    return this.#request("POST", transfer, null, () => null);
  }

  async #request<Value>(
    method: string,
    path: string,
    body: Uint8Array | null,
    read: (response: Response) => Value | Promise<Value>,
  ): Promise<Outcome<Value>> {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), CHUNK_REQUEST_MS);
    try {
      const address = await this.address();
      if (address === null) return { obstacle: "unknown" };
      const response = await fetch(new URL(`transfers/${address.mailbox}/${path}`, this.base), {
        method,
        headers: { authorization: `Bearer ${address.token}` },
        body: body as Uint8Array<ArrayBuffer> | null,
        cache: "no-store",
        credentials: "omit",
        redirect: "error",
        referrerPolicy: "no-referrer",
        signal: timeout.signal,
      });
      if (response.ok) return { value: await read(response) };
      if (response.status === 409) return { obstacle: readFileState(response.headers.get("x-transfer-state")) };
      return { obstacle: OBSTACLES[response.status] ?? "offline" };
    } catch {
      return { obstacle: "offline" };
    } finally {
      clearTimeout(timer);
    }
  }
}

function readCount(response: Response): number {
  const count = response.headers.get("x-transfer-chunks") ?? "";
  if (!/^\d{1,9}$/.test(count)) throw new Error("the answer has no count");
  return Number(count);
}
