// Everything that takes a message's files out of the app. If the message disappears, the user is told
// first that the copy stays.

import type { MessageView } from "../bindings";
import type { Desk } from "../state.svelte";
import { t } from "../text";
import { controls, SAVING_ACTIONS } from "./actions";
import type { FileMessage } from "./offer";
import type { Action } from "./status";

export class Saving {
  /** Answers the open question whether to keep a copy of a disappearing message. */
  answer = $state.raw<((isWanted: boolean) => void) | null>(null);

  readonly #desk: Desk;

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  async run(action: Action, group: string, message: FileMessage): Promise<void> {
    if (SAVING_ACTIONS.includes(action) && !(await this.#mayKeep([message]))) return;
    await controls[action].run(this.#desk.api, { group, position: message.position });
  }

  /** Puts an image or files on the clipboard, and returns whether it did. */
  async copy(group: string, message: FileMessage): Promise<boolean> {
    const { api } = this.#desk;
    const isCopied = (await this.#mayKeep([message])) && (await api.copyFile({ group, position: message.position }));
    if (isCopied) this.#desk.say(t("copied"));
    return isCopied;
  }

  /** Asks for one folder for all of them, and returns whether the user chose one. */
  async saveMany(group: string, messages: FileMessage[]): Promise<boolean> {
    const positions = messages.map(({ position }) => position);
    return (await this.#mayKeep(messages)) && (await this.#desk.api.saveMany({ group, positions })).saved;
  }

  /** The same for the whole album that has `photo`, of which only a part may be loaded. */
  async saveAlbum(group: string, photo: FileMessage): Promise<void> {
    const { api } = this.#desk;
    if (await this.#mayKeep([photo]))
      await api.saveMany({ group, positions: await api.albumPositions({ group, position: photo.position }) });
  }

  #mayKeep(messages: MessageView[]): Promise<boolean> {
    if (messages.every(({ disappearsAtMs }) => disappearsAtMs === null)) return Promise.resolve(true);
    this.answer?.(false);
    return new Promise((resolve) => {
      this.answer = (isWanted) => {
        this.answer = null;
        resolve(isWanted);
      };
    });
  }
}
