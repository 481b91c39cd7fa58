// The image in the viewer, among all images of its group or those that the Files panel shows.

import type { Api } from "../api";
import { type FileMessage, isFileMessage } from "./offer";

export class Viewing {
  /** The image that is shown. */
  message: FileMessage;
  /** The position that the arrows have reached, whose message may still be loading. */
  position: number;
  /** The positions of the group's images, oldest first. */
  #all = $state.raw<number[]>([]);

  readonly group: string;
  readonly #api: Api;
  readonly #among: (() => number[]) | undefined;
  /** Reads run one at a time, so that each fits onto the positions that it began with. */
  #reading = Promise.resolve();

  constructor(api: Api, group: string, message: FileMessage, among?: () => number[]) {
    this.#among = among;
    this.#api = api;
    this.group = group;
    this.message = $state.raw(message);
    this.position = $state(message.position);
    this.#all = [message.position];
    void this.handleChanged(0);
  }

  /** The positions that the arrows go through. */
  get positions(): number[] {
    return this.#among?.() ?? this.#all;
  }

  /** Whether the image that is shown was deleted. */
  get isGone(): boolean {
    return !this.positions.includes(this.message.position);
  }

  neighbour(by: number): number | undefined {
    return this.positions[this.positions.indexOf(this.position) + by];
  }

  async step(by: number): Promise<void> {
    await this.#reading;
    const position = this.neighbour(by);
    if (position === undefined) return;
    this.position = position;
    const page = await this.#api.files({ group: this.group, before: position + 1, limit: 1 }).catch(() => null);
    const message = page?.messages.filter(isFileMessage).find((one) => one.position === position);
    if (this.position !== position) return;
    if (message === undefined) this.position = this.message.position;
    else this.message = message;
  }

  /** Takes note that messages at `from` and after it are new, changed or deleted. */
  handleChanged(from: number): Promise<void> {
    if (this.#among !== undefined) return this.#reading;
    return (this.#reading = this.#reading.then(async () => {
      const fresh = await this.#api.imagePositions({ group: this.group, position: from }).catch(() => null);
      if (fresh !== null) this.#all = [...this.#all.filter((position) => position < from), ...fresh];
    }));
  }
}
