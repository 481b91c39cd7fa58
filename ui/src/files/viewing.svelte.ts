// The image in the viewer, among all images of its group.

import type { FilesApi } from "./api";
import { type FileMessage, isFileMessage } from "./offer";

export class Viewing {
  /** The image that is shown. */
  message: FileMessage;
  /** The position that the arrows have reached, whose message may still be loading. */
  position: number;
  /** The positions of the group's images, oldest first. */
  positions = $state.raw<number[]>([]);

  readonly group: string;
  readonly #api: FilesApi;
  /** Reads run one at a time, so that each fits onto the positions that it began with. */
  #reading = Promise.resolve();

  constructor(api: FilesApi, group: string, message: FileMessage) {
    this.#api = api;
    this.group = group;
    this.message = $state.raw(message);
    this.position = $state(message.position);
    this.positions = [message.position];
    void this.handleChanged(0);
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
    const page = await this.#api.list({ group: this.group, before: position + 1, limit: 1 }).catch(() => null);
    const message = page?.messages.filter(isFileMessage).find((one) => one.position === position);
    if (this.position !== position) return;
    if (message === undefined) this.position = this.message.position;
    else this.message = message;
  }

  /** Takes note that messages at `from` and after it are new, changed or deleted. */
  handleChanged(from: number): Promise<void> {
    return (this.#reading = this.#reading.then(async () => {
      const fresh = await this.#api.imagesFrom({ group: this.group, position: from }).catch(() => null);
      if (fresh !== null) this.positions = [...this.positions.filter((position) => position < from), ...fresh];
    }));
  }
}
