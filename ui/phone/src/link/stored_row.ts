// A link's row as any release stored it. Pure.
//
// The pages of 0.1 and 0.2 prune envelopes that they can't open, so they must not run a link whose
// keys move. They fail on a row without `linkKey` before their first request. The converted row is
// committed with the floor, and so before the first envelope that offers epochs. A higher database
// version would stop them too, but any of their open tabs would block that upgrade.

import { deriveKeys } from "./key";
import type { LinkRow } from "./step";

/** The row of 0.1 and 0.2. */
export interface FixedKeyRow extends Omit<LinkRow, "keys" | "epochs" | "isWriteKeyUsed"> {
  linkKey: Uint8Array;
  linkId: Uint8Array;
}

export type StoredRow = LinkRow | FixedKeyRow;

/** Converts an older row, which then starts in the state `epochs`. */
export function currentRow(stored: StoredRow, epochs: "off" | "offered"): LinkRow {
  if ("keys" in stored) return stored;
  const { linkKey, linkId, ...rest } = stored;
  return { ...rest, keys: deriveKeys(linkKey, linkId), epochs, isWriteKeyUsed: false };
}
