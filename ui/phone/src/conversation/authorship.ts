// Marks the ids of this phone's messages, so that the computer lets only this phone edit them or
// delete them for everyone. Names can't do that, because two phones may share one. Pure.

import { sha256 } from "@noble/hashes/sha2.js";
import { fromBase64url, join, toBase64url, utf8 } from "../link/bytes";

const LABEL = "sealpost phone message id v1\0";
const NONCE_BYTES = 8;

/** `id` with its second half replaced by the mark of the link that has `mailbox`. */
export function marked(id: string, mailbox: Uint8Array): string {
  const nonce = (fromBase64url(id) ?? new Uint8Array()).subarray(0, NONCE_BYTES);
  return toBase64url(join(nonce, sha256(join(utf8(LABEL), mailbox, nonce)).subarray(0, NONCE_BYTES)));
}

export function isMarked(id: string, mailbox: Uint8Array | null): boolean {
  return mailbox !== null && marked(id, mailbox) === id;
}
