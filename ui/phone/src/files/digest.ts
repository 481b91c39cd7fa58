// SHA-256 of large inputs. A browser's own is several times faster, but only HTTPS pages get it.

import { sha256 } from "@noble/hashes/sha2.js";

export async function digestOf(bytes: Uint8Array): Promise<Uint8Array> {
  if (!("subtle" in globalThis.crypto)) return sha256(bytes);
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>));
}
