// The envelope: one payload, sealed for one slot of one direction of one mailbox (7.0, 6.5).
// Pure and without state. Invariants: an envelope opens in its own slot only; a fresh nonce
// for every seal; the replay check comes last, so that an old envelope is told from a forged.

import { xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { join, utf8 } from "./bytes";
import { type Chain, chainAt, envelopeKey } from "./chain";
import type { Direction, LinkKeys, Random } from "./key";
import * as label from "./label";
import { ENVELOPE_BYTES_MAX, ENVELOPE_BYTES_MIN, PAYLOAD_BYTES_MAX, SEQUENCE_MAX } from "./limit";

/** The version in epoch 0. */
const FIRST_VERSION = 1;
/** The version in later epochs, whose nonce begins with the epoch. */
const EPOCH_VERSION = 2;
const HEAD_BYTES = 10;
const NONCE_BYTES = 24;
const BODY_AT = HEAD_BYTES + NONCE_BYTES;
const OVERHEAD_BYTES = BODY_AT + 16;
const PADDED_TO = 256;
const PADDING_BEGINS = 0x80;

export type OpenedLinkEnvelope =
  /** `chain` is the direction's chain in the envelope's epoch. */
  | { is: "ok" | "stale"; sequence: number; payload: Uint8Array; chain: Chain }
  /** The key of its epoch is gone, so nothing shows whether it is authentic. */
  | { is: "erased" }
  | { is: "malformed" | "slotMismatch" | "forged" }
  | { is: "version"; version: number };

/** Null where the payload is too long or the number is none. */
export function seal(keys: LinkKeys, direction: Direction, sequence: number, payload: Uint8Array, random: Random): Uint8Array | null {
  if (payload.length > PAYLOAD_BYTES_MAX || !isSequence(sequence)) return null;
  const chain = keys.chains[direction];
  const head = new Uint8Array(HEAD_BYTES);
  head[0] = chain.epoch === 0 ? FIRST_VERSION : EPOCH_VERSION;
  new DataView(head.buffer).setBigUint64(2, BigInt(sequence));
  const nonce = random(NONCE_BYTES);
  if (chain.epoch > 0) new DataView(nonce.buffer, nonce.byteOffset).setUint32(0, chain.epoch);
  const padded = new Uint8Array(Math.ceil((payload.length + 1) / PADDED_TO) * PADDED_TO);
  padded.set(payload);
  padded[payload.length] = PADDING_BEGINS;
  const sealed = xchacha20poly1305(envelopeKey(chain), nonce, authenticated(keys, direction, head)).encrypt(padded);
  return join(head, nonce, sealed);
}

/** Opens what lay in `slot`; `after` is the last accepted sequence, never a cursor. */
export function open(keys: LinkKeys, direction: Direction, slot: number, after: number | null, bytes: Uint8Array): OpenedLinkEnvelope {
  const isFramed = bytes.length >= ENVELOPE_BYTES_MIN && bytes.length <= ENVELOPE_BYTES_MAX && (bytes.length - OVERHEAD_BYTES) % PADDED_TO === 0;
  if (!isFramed) return { is: "malformed" };
  const version = bytes[0] ?? 0;
  if (version !== FIRST_VERSION && version !== EPOCH_VERSION) return { is: "version", version };
  if (bytes[1] !== 0) return { is: "malformed" };
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  const sequence = Number(view.getBigUint64(2));
  if (!isSequence(sequence)) return { is: "malformed" };
  if (sequence !== slot) return { is: "slotMismatch" };
  const epoch = version === EPOCH_VERSION ? view.getUint32(HEAD_BYTES) : 0;
  if (version === EPOCH_VERSION && epoch === 0) return { is: "malformed" };
  if (epoch < keys.chains[direction].epoch) return { is: "erased" };
  const chain = chainAt(keys.chains[direction], epoch);
  if (chain === null) return { is: "forged" };
  const padded = decrypt(envelopeKey(chain), authenticated(keys, direction, bytes.subarray(0, HEAD_BYTES)), bytes);
  if (padded === null) return { is: "forged" };
  const payload = withoutPadding(padded);
  if (payload === null) return { is: "malformed" };
  return { is: after === null || sequence > after ? "ok" : "stale", sequence, payload, chain };
}

export function isSequence(sequence: unknown): sequence is number {
  return Number.isSafeInteger(sequence) && (sequence as number) >= 1 && (sequence as number) <= SEQUENCE_MAX;
}

function decrypt(key: Uint8Array, associated: Uint8Array, bytes: Uint8Array): Uint8Array | null {
  try {
    const nonce = bytes.subarray(HEAD_BYTES, BODY_AT);
    return xchacha20poly1305(key, nonce, associated).decrypt(bytes.subarray(BODY_AT));
  } catch {
    return null;
  }
}

function authenticated(keys: LinkKeys, direction: Direction, head: Uint8Array): Uint8Array {
  const sign = Uint8Array.of(0, ...keys.mailboxBytes, direction === "a2b" ? 0x61 : 0x62);
  return join(utf8(label.ENVELOPE), sign, head);
}

/**
 * Padding is 0x80 and zeros, and nothing else. More of it than the least is accepted: a writer
 * may hide more of a size than it has to.
 */
function withoutPadding(padded: Uint8Array): Uint8Array | null {
  let end = padded.length - 1;
  while (end >= 0 && padded[end] === 0) end -= 1;
  return end >= 0 && padded[end] === PADDING_BEGINS ? padded.subarray(0, end) : null;
}
