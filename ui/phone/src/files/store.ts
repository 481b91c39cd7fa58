// What the phone stores of files: thumbnails, the records and pieces of unfinished transfers, and
// each group's choice about the location of photos.
//
// All of it is in the object store "single", under keys [kind, group, name, index?]. The database
// keeps its version that way, so a page without file support still opens it, and erases these
// entries together with the link.

import { done, type Stores, type Transact } from "../shell/database";
import type { OwnText } from "../shell/delivered";
import type { Checksum } from "./format";

const KINDS = ["thumbnail", "upload", "download", "piece", "digest", "location"] as const;
type Kind = (typeof KINDS)[number];

/** The key of a transfer's record. An upload is named by its message's id. */
export type RecordKey = [kind: "upload" | "download", group: string, name: string];

/** All keys that start with `prefix`. An array sorts after every string and number. */
function below(...prefix: [Kind, ...string[]]): IDBKeyRange {
  return IDBKeyRange.bound(prefix, [...prefix, []]);
}

export function thumbnailKey(group: string, transfer: string): IDBValidKey {
  return ["thumbnail", group, transfer];
}

/** Deletes everything of a group, inside the caller's transaction. */
export async function forgetFiles(of: Stores, group: string): Promise<void> {
  for (const kind of KINDS) await done(of("single").delete(below(kind, group)));
}

export async function forgetThumbnail(of: Stores, group: string, transfer: string): Promise<void> {
  await done(of("single").delete(thumbnailKey(group, transfer)));
}

/** Deletes a transfer's thumbnail and downloads, and the upload of the message with the id `upload`. */
export async function forgetTransfer(
  of: Stores,
  group: string,
  transfer: string,
  upload: string | null,
): Promise<void> {
  await forgetThumbnail(of, group, transfer);
  for (const kind of KINDS) {
    // The name of a download is its transfer, a space and its range.
    await done(of("single").delete(IDBKeyRange.bound([kind, group, `${transfer} `], [kind, group, `${transfer}!`])));
    if (upload !== null) await done(of("single").delete(below(kind, group, upload)));
  }
}

export class FileStore {
  constructor(private readonly transact: Transact) {}

  /** The JPEG in base64url, unchecked. */
  thumbnail(group: string, transfer: string): Promise<string | undefined> {
    return this.#single("readonly", (store) => done(store.get(thumbnailKey(group, transfer))));
  }

  async keepsLocation(group: string): Promise<boolean> {
    return (await this.#single("readonly", (store) => done(store.count(["location", group, "kept"])))) > 0;
  }

  setKeepsLocation(group: string, on: boolean): Promise<void> {
    const key = ["location", group, "kept"];
    return this.#single("readwrite", async (store) => {
      await done(store.delete(key));
      if (on && (await done(store.count("link"))) > 0) await done(store.put(true, key));
    });
  }

  records<Value>(kind: RecordKey[0]): Promise<[RecordKey, Value][]> {
    return this.#single("readonly", async (store) => {
      const [keys, values] = [await done(store.getAllKeys(below(kind))), await done(store.getAll(below(kind)))];
      return keys.map((key, index) => [key as RecordKey, values[index] as Value]);
    });
  }

  /** Stores nothing once the link has ended. */
  putRecord(key: RecordKey, record: object): Promise<void> {
    return this.#single("readwrite", async (store) => {
      if ((await done(store.count("link"))) > 0) await done(store.put(record, key));
    });
  }

  /** Deletes a record with its pieces and digests. */
  remove(key: RecordKey): Promise<void> {
    const [, group, name] = key;
    return this.#single("readwrite", async (store) => {
      for (const range of [key, below("piece", group, name), below("digest", group, name)])
        await done(store.delete(range));
    });
  }

  removePieces([, group, name]: RecordKey): Promise<void> {
    return this.#single("readwrite", (store) => done(store.delete(below("piece", group, name))));
  }

  /** Returns false, and stores nothing, if the record is gone. */
  putPart(kind: "piece" | "digest", key: RecordKey, index: number, value: Blob | Checksum): Promise<boolean> {
    return this.#single("readwrite", async (store) => {
      if ((await done(store.count(key))) === 0) return false;
      await done(store.put(value, [kind, key[1], key[2], index]));
      return true;
    });
  }

  /** In order. A Blob that comes from the database is backed by a file, not by memory. */
  parts<Value extends Blob | Checksum | Uint8Array>(
    kind: "piece" | "digest",
    [, group, name]: RecordKey,
  ): Promise<Value[]> {
    return this.#single("readonly", (store) => done(store.getAll(below(kind, group, name))));
  }

  /** How far the offer of an upload has come; null once it is among the computer's messages. */
  offerState(id: string): Promise<OwnText["state"] | null> {
    return this.transact(["texts"], "readonly", async (of) => {
      return (await done<OwnText | undefined>(of("texts").get(id)))?.state ?? null;
    });
  }

  #single<Result>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => Promise<Result>): Promise<Result> {
    return this.transact(["single"], mode, (of) => work(of("single")));
  }
}
