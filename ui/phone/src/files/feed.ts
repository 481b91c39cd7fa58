// What the computer and this phone say about files inside the link; protocol::link::feed has the
// same. Pure.

import { fixedFromBase64url } from "../link/bytes";
import type { Access } from "./format";
import { LISTING_BYTES_MAX, TRANSFER_BYTES_MAX } from "./limit";
import { safeName } from "./name";

const STATES = [
  "ready",
  "offered",
  "downloading",
  "uploading",
  "waitingForPhone",
  "waitingForSender",
  "waitingForRelay",
  "diskFull",
  "paused",
  "expired",
  "cancelled",
  "gone",
  "damaged",
  "failed",
] as const;

/** The state of a transfer on the computer. */
export type FileState = (typeof STATES)[number];

export interface FileItem {
  name: string;
  bytes: number;
  isFolder: boolean;
}

/** The files of one message. */
export interface Files extends Access {
  /** The first top-level items; at least one. */
  items: FileItem[];
  itemCount: number;
  fileCount: number;
  caption: string;
  /** The width and height of the original, if there is a thumbnail. */
  image: [number, number] | null;
  state: FileState;
}

/** Bytes are in base64url. */
export interface Offer {
  type: "offerFiles";
  group: string;
  seed: string;
  listing: string;
  caption: string;
  thumbnail: { jpeg: string; width: number; height: number } | null;
}

export type FileRequest =
  | Offer
  | { type: "cancelFiles"; group: string; transfer: string }
  | { type: "thumbnail"; group: string; position: number };

export function readFileState(value: unknown): FileState {
  return STATES.find((state) => state === value) ?? "failed";
}

/** Whether a state can't change any more. */
export function isFinal(state: string): boolean {
  return state === "expired" || state === "cancelled" || state === "gone";
}

/** The entry for the message at `position` in a body's `files`; null if it has no valid one. */
export function readFiles(list: unknown, position: number): Files | null {
  const fields = fieldsOf(listOf(list).find((one) => fieldsOf(one)["position"] === position));
  const { transfer, key, signer, listingBytes, contentBytes, itemCount, fileCount, caption } = fields;
  const items = listOf(fields["items"]).map(fieldsOf);
  if (!isKey(transfer) || !isKey(key) || !isKey(signer) || items.length === 0) return null;
  if (!isCount(listingBytes, LISTING_BYTES_MAX) || !isCount(contentBytes, TRANSFER_BYTES_MAX)) return null;
  if (!isCount(itemCount) || !isCount(fileCount) || typeof caption !== "string") return null;
  const [width, height] = listOf(fields["image"]);
  return {
    transfer,
    key,
    signer,
    listingBytes,
    contentBytes,
    items: items.map(({ name, bytes, isFolder }) => ({
      name: safeName(String(name)),
      bytes: isCount(bytes) ? bytes : 0,
      isFolder: isFolder === true,
    })),
    itemCount,
    fileCount,
    caption,
    image: isCount(width) && isCount(height) && width * height > 0 ? [width, height] : null,
    state: readFileState(fields["state"]),
  };
}

function listOf(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}

function isKey(value: unknown): value is string {
  return fixedFromBase64url(value, 32) !== null;
}

function isCount(value: unknown, max = Number.MAX_SAFE_INTEGER): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= max;
}
