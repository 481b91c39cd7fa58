// What the preview holds until it is sent: attachments, a caption and the group that gets them.

import { SvelteMap } from "svelte/reactivity";
import { asAppError } from "../api";
import type { Api } from "../api";
import { Attachments } from "./attachments.svelte";

export class Outgoing extends Attachments {
  group = $state("");
  /** The ids of its own addressees, none for everyone. Null while it shares the composer's. */
  to = $state.raw<string[] | null>(null);
  caption = $state("");

  /** Whether the user chooses the group, because the files didn't come through a conversation. */
  readonly hasChoice: boolean;
  /** Its addressees in the groups that it was for before. */
  readonly earlierTo = new SvelteMap<string, string[]>();
  /** Whether the caption is the group's draft, so that cancelling leaves it in the composer. */
  isCaptionDraft = false;
  /** The attachment that holds the group's draft, which was too long for a message. */
  draftAttachment: number | null = null;

  readonly #api: Api;

  constructor(api: Api, group: string, hasChoice: boolean) {
    super(api);
    this.#api = api;
    this.group = group;
    this.hasChoice = hasChoice;
  }

  /** Sends the attachments and returns the ids of those that went out. The rest stay, with `failure` set. */
  async send(replyTo: number | null, to: string[]): Promise<number[]> {
    const { ids } = this;
    if (!(await this.finishMeasuring())) return [];
    const { group, caption, keepLocation } = this;
    const args = { group, ids, caption: caption.trim() === "" ? "" : caption, keepLocation };
    const hasChosen = this.locatedPhotos > 0;
    const sending = this.#api.sendAttachments({ ...args, replyTo, to: to.length > 0 ? to : null });
    const { sent, error } = await sending.catch((thrown: unknown) => ({ sent: [], error: asAppError(thrown) }));
    // A choice that can't be stored is only asked for again.
    if (hasChosen && sent.length > 0)
      await this.#api.setKeepsLocation({ group, on: keepLocation }).catch(() => undefined);
    this.forget(sent);
    this.failure = error;
    if (sent.length > 0) this.caption = "";
    return sent;
  }
}
