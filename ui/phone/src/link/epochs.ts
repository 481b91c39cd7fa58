// When a link's keys move forward: the five rules of docs/wire/link-keys.md. Pure.
//
// Invariant: every message that counts as stored was sealed in the current write epoch. So no
// acknowledgement covers a message whose key the other device had already erased.

import { type Chain, chainAt } from "./chain";
import { type Direction, reads, writes } from "./key";
import { EPOCH_ROWS_MAX } from "./limit";
import type { LinkMemory } from "./memory";
import type { Sending } from "./sending";

export class Epochs {
  constructor(
    private readonly memory: LinkMemory,
    private readonly sending: Sending,
  ) {}

  /** Rules 1 to 3, for an authentic envelope that `chain` opened. They precede its acknowledgement. */
  handleOpened(chain: Chain, peerReadEpoch: number | null, nowMs: number): void {
    const { epochs, role } = this.memory.row;
    if (peerReadEpoch === null || epochs === "off") return;
    if (epochs === "offered") {
      this.memory.set({ epochs: "agreed" });
      this.sending.owesEpochs(nowMs);
    }
    if (chain.epoch > this.#read.epoch) this.#replace(reads(role), chain);
    if (peerReadEpoch > this.#write.epoch) this.#moveWriteEpoch(peerReadEpoch + 1, nowMs);
    else if (peerReadEpoch < this.#write.epoch) this.sending.owesEpochs(nowMs);
  }

  /** Rule 4: leaves a used key once no message needs it, or once a busy link has used it long enough. */
  advance(nowMs: number): void {
    const { row, outbox, acknowledgedInEpoch } = this.memory;
    if (row.epochs !== "agreed") return;
    const isSpent = outbox.size === 0 && (row.isWriteKeyUsed || this.#write.epoch === 0);
    if (!isSpent && acknowledgedInEpoch < EPOCH_ROWS_MAX) return;
    this.#moveWriteEpoch(this.#write.epoch + 1, nowMs);
    this.#moveWriteEpoch(this.#read.epoch, nowMs);
  }

  /** Rule 5: the envelope's writer may have been restored, and so may this device. */
  handleErased(nowMs: number): void {
    this.sending.owesEpochs(nowMs);
    this.#moveWriteEpoch(this.#read.epoch, nowMs);
  }

  get #read(): Chain {
    return this.memory.keys.chains[reads(this.memory.row.role)];
  }

  get #write(): Chain {
    return this.memory.keys.chains[writes(this.memory.row.role)];
  }

  /** Does nothing unless `epoch` is ahead and within reach. */
  #moveWriteEpoch(epoch: number, nowMs: number): void {
    const chain = epoch > this.#write.epoch ? chainAt(this.#write, epoch) : null;
    if (chain === null) return;
    this.#replace(writes(this.memory.row.role), chain);
    this.memory.set({ isWriteKeyUsed: false });
    this.memory.acknowledgedInEpoch = 0;
    this.sending.requeue();
    this.sending.owesEpochs(nowMs);
  }

  #replace(direction: Direction, chain: Chain): void {
    const { keys } = this.memory;
    this.memory.set({ keys: { ...keys, chains: { ...keys.chains, [direction]: chain } } });
  }
}
