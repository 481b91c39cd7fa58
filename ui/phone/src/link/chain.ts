// The keys of one direction of a link, which move forward and can't be moved back. Pure.
// See docs/wire/link-keys.md.

import { expand } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { utf8 } from "./bytes";
import * as label from "./label";
import { EPOCH_BLOCK, EPOCH_JUMP_MAX, EPOCH_MAX } from "./limit";

export interface Chain {
  readonly epoch: number;
  /** Yields this epoch's key, and the later secrets of its block. */
  readonly secret: Uint8Array;
  /** Yields all later blocks. */
  readonly seed: Uint8Array;
}

export function isEpoch(value: unknown): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= EPOCH_MAX;
}

/** The chain in `epoch`; null if that is behind it, or too far ahead. */
export function chainAt(chain: Chain, epoch: number): Chain | null {
  if (!isEpoch(epoch) || epoch < chain.epoch || epoch - chain.epoch > EPOCH_JUMP_MAX) return null;
  let { epoch: reached, secret, seed } = chain;
  const block = blockOf(epoch);
  if (block > blockOf(reached)) {
    for (let skipped = blockOf(reached) + 1; skipped < block; skipped += 1) seed = derive(seed, label.EPOCH_SEED);
    [secret, seed] = [derive(seed, label.EPOCH_FIRST), derive(seed, label.EPOCH_SEED)];
    reached = (block - 1) * EPOCH_BLOCK + 1;
  }
  for (; reached < epoch; reached += 1) secret = derive(secret, label.EPOCH_NEXT);
  return { epoch, secret, seed };
}

/** The key that seals the envelopes of the chain's epoch. */
export function envelopeKey({ epoch, secret }: Chain): Uint8Array {
  return epoch === 0 ? secret : derive(secret, label.EPOCH_KEY);
}

/** The epochs that come from one seed form a block. Epoch 0 is alone in block 0. */
function blockOf(epoch: number): number {
  return Math.ceil(epoch / EPOCH_BLOCK);
}

function derive(key: Uint8Array, name: string): Uint8Array {
  return expand(sha256, key, utf8(`${name}\0`), sha256.outputLen);
}
