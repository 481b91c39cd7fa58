import { readFileSync } from "node:fs";
import { expand } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { expect, it, vi } from "vitest";
import { envelope, keys, keysAt } from "../../tests/side";
import { toHex, utf8 } from "./bytes";
import { type Chain, chainAt, envelopeKey } from "./chain";
import { open, seal } from "./envelope";
import { EPOCH_BLOCK, EPOCH_JUMP_MAX, EPOCH_MAX } from "./limit";

vi.mock("@noble/hashes/hkdf.js", { spy: true });

const VECTORS = new URL("../../../../protocol/tests/vectors/paired-mailbox.json", import.meta.url);
const { epochs: vectors } = JSON.parse(readFileSync(VECTORS, "utf8")) as { epochs: Record<string, string> };

/** An envelope of epoch 5 that claims another epoch. */
function relabelled(epoch: number): Uint8Array {
  const bytes = envelope(1, "hello", "a2b", keysAt(5));
  new DataView(bytes.buffer).setUint32(10, epoch);
  return bytes;
}

it.each([
  ["a2b", 1],
  ["a2b", 2],
  ["a2b", 1_024],
  ["a2b", 1_025],
  ["a2b", 2 ** 20],
  ["b2a", 1],
] as const)("the key of %s in epoch %i matches its vector", (direction, epoch) => {
  expect(toHex(envelopeKey(keysAt(epoch).chains[direction]))).toBe(vectors[`key_${direction}_${epoch}`]);
});

it("an envelope with an epoch matches its vector", () => {
  const nonce = (length: number): Uint8Array => Uint8Array.from({ length }, (_, index) => 0x40 + index);
  const sealed = seal(keysAt(2), "a2b", 1, utf8("hello"), nonce) ?? new Uint8Array();
  expect(toHex(sha256(sealed))).toBe(vectors["envelope_sha256"]);
});

it("a jump ends where single steps do", () => {
  const end = 3 * EPOCH_BLOCK + 2;
  let stepped: Chain | null = keys.chains.a2b;
  while (stepped !== null && stepped.epoch < end) stepped = chainAt(stepped, stepped.epoch + 1);
  for (const start of [0, 1, EPOCH_BLOCK - 1, EPOCH_BLOCK, EPOCH_BLOCK + 1, end]) {
    expect(chainAt(keysAt(start).chains.a2b, end)).toEqual(stepped);
  }
});

it("a chain moves neither back, nor too far, nor past the last epoch", () => {
  const chain = keysAt(5).chains.a2b;
  expect(chainAt(chain, 4)).toBeNull();
  expect(chainAt(chain, 5 + EPOCH_JUMP_MAX)).not.toBeNull();
  expect(chainAt(chain, 6 + EPOCH_JUMP_MAX)).toBeNull();
  expect(chainAt({ ...chain, epoch: EPOCH_MAX }, EPOCH_MAX + 1)).toBeNull();
});

it("an envelope opens only with the epoch that it was sealed in", () => {
  const results = [0, 3, 4, 5, 6].map((epoch) => open(keysAt(4), "a2b", 1, null, relabelled(epoch)).is);
  expect(results).toEqual(["malformed", "erased", "forged", "ok", "forged"]);
  expect(open(keysAt(1), "a2b", 1, null, envelope(1, "epoch 0")).is).toBe("erased");
});

it.each([
  [EPOCH_JUMP_MAX, 2 * EPOCH_BLOCK + 1],
  [EPOCH_JUMP_MAX + 1, 0],
])("a false epoch of %i costs %i derivations", (epoch, derivations) => {
  const bytes = relabelled(epoch);
  vi.mocked(expand).mockClear();
  expect(open(keys, "a2b", 1, null, bytes).is).toBe("forged");
  expect(expand).toHaveBeenCalledTimes(derivations);
});
