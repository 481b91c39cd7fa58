// The listing at the start of a transfer's stream (docs/wire/files.md). Pure.

import { fromUtf8, join, utf8 } from "../link/bytes";
import { viewOf } from "./image";
import { TRANSFER_DEPTH_MAX, TRANSFER_ENTRIES_MAX } from "./limit";

/** Parent, size, time and the name's length. */
const HEADER_BYTES = 4 + 8 + 8 + 2;
const NO_PARENT = 0xffff_ffff;
const FOLDER = 0xffff_ffff_ffff_ffffn;

/** A file or folder. Names are the sender's: show and save them only through `safeName`. */
export interface Entry {
  name: string;
  parent: Entry | null;
  /** Null for a folder. */
  bytes: number | null;
  /** Where its contents start in the stream. */
  offset: number;
}

/** The listing of files that are all at the top level. */
export function encodeListing(files: readonly { name: string; size: number; lastModified: number }[]): Uint8Array {
  const parts = files.flatMap(({ name, size, lastModified }) => {
    const [header, encoded] = [new Uint8Array(HEADER_BYTES), utf8(name)];
    const view = viewOf(header);
    view.setUint32(0, NO_PARENT);
    view.setBigUint64(4, BigInt(size));
    view.setBigUint64(12, BigInt(Math.max(0, Math.floor(lastModified / 1000))));
    view.setUint16(20, encoded.length);
    return [header, encoded];
  });
  return join(...parts);
}

/** Null unless `listing` is a tree within the limits whose files have `contentBytes` together. */
export function decodeListing(listing: Uint8Array, contentBytes: number): Entry[] | null {
  const view = viewOf(listing);
  const entries: Entry[] = [];
  const depths: number[] = [];
  let offset = listing.length;
  for (let at = 0; at < listing.length;) {
    if (at + HEADER_BYTES > listing.length || entries.length === TRANSFER_ENTRIES_MAX) return null;
    const [index, size] = [view.getUint32(at), view.getBigUint64(at + 4)];
    const end = at + HEADER_BYTES + view.getUint16(at + 20);
    const name = end > listing.length ? null : fromUtf8(listing.subarray(at + HEADER_BYTES, end));
    const parent = entries[index] ?? null;
    const depth = (depths[index] ?? 0) + 1;
    if (!name || (index !== NO_PARENT && parent?.bytes !== null) || depth > TRANSFER_DEPTH_MAX) return null;
    const bytes = size === FOLDER ? null : Number(size);
    entries.push({ name, parent, bytes, offset });
    depths.push(depth);
    offset += bytes ?? 0;
    at = end;
  }
  return offset === listing.length + contentBytes ? entries : null;
}
