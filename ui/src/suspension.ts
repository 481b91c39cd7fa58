// What the page hands to the app before the web view of its closed window is freed, and takes back afterwards.

import type { AppView, Attachment, GroupView, PageState } from "./bindings";
import { Outgoing } from "./files/outgoing.svelte";
import { readMessage } from "./messages.svelte";
import type { Panel, Place } from "./place";
import type { Desk } from "./state.svelte";

/** The message at the top of the list, and how far below the edge it begins. */
export interface ReadingPlace {
  position: number;
  distance: number;
}

interface Preview extends Pick<
  Outgoing,
  "group" | "to" | "hasChoice" | "caption" | "keepLocation" | "isCaptionDraft" | "draftAttachment"
> {
  attachments: Attachment[];
}

interface Saved {
  place: Place;
  panel: Panel | null;
  reading: ReadingPlace | null;
  drafts: [string, string][];
  /** By group: what is being answered or edited. The message itself may change or go meanwhile. */
  targets: { group: string; position: number; edit: string | null; isAddressed: boolean }[];
  preview: Preview | null;
}

/** The pages whose forms or running steps would be lost. */
const BUSY_PLACES: readonly Place["at"][] = ["pair", "join", "byCode"];

export class Suspension {
  readonly #desk: Desk;
  #readingPlace: (() => ReadingPlace | null) | null = null;
  #resumed: (ReadingPlace & { group: string }) | null = null;

  constructor(desk: Desk) {
    this.#desk = desk;
  }

  /** Names who knows where the open group is being read, until the returned function is called. */
  followReading(source: () => ReadingPlace | null): () => void {
    this.#readingPlace = source;
    return () => {
      if (this.#readingPlace === source) this.#readingPlace = null;
    };
  }

  /** Where the last page was reading a group, once. */
  takeReadingPlace(group: string): ReadingPlace | null {
    const resumed = this.#resumed;
    this.#resumed = null;
    return resumed?.group === group ? resumed : null;
  }

  /** Whoever follows a notification wants its message, not the place where they stopped reading. */
  forgetReadingPlace(): void {
    this.#resumed = null;
  }

  /** Lets the app free this page, unless something would be lost. */
  async suspend(): Promise<void> {
    await this.#desk.choices.saved;
    const { api, drafts, files, composing, parcel, place, panel } = this.#desk;
    const hasQuestion =
      document.querySelector("dialog[open]:not([data-testid=attachments], [data-testid=viewer])") !== null;
    if (hasQuestion || BUSY_PLACES.includes(place.at) || files.outgoing?.isSending || !parcel.isEmpty) return;
    drafts.flush();
    const saved: Saved = {
      place: place.at === "group" ? { at: "group", group: place.group } : place,
      panel,
      reading: this.#readingPlace?.() ?? null,
      drafts: drafts.entries(),
      targets: composing.entries().map(([group, { message, edit }]) => ({
        group,
        position: message.position,
        edit,
        isAddressed: message.addressed !== undefined,
      })),
      preview: files.outgoing && previewOf(files.outgoing),
    };
    await api.suspend({ json: JSON.stringify(saved) });
  }

  /** Takes over what the last page left, before `view` is shown as the first. */
  async resume(state: PageState, view: AppView): Promise<void> {
    const desk = this.#desk;
    const groupOf = (id: string | null): GroupView | undefined => view.groups.find((group) => group.id === id);
    const { place, panel, reading, drafts, targets, preview } = JSON.parse(state.json) as Saved;
    desk.choices.handleView(view);
    for (const [group, text] of drafts) desk.drafts.keep(group, text);
    for (const { group, position, edit, isAddressed } of targets) {
      const message = await readMessage(desk.api, group, position);
      if (message !== undefined) desk.composing.set(group, { message, edit });
      else if (edit !== null) {
        desk.drafts.keep(group, [desk.drafts.text(group, groupOf(group)?.draft ?? ""), edit].join("\n").trim());
        if (isAddressed) desk.choices.askAgain(group);
      }
    }
    if (!("group" in place) || groupOf(place.group) !== undefined) desk.go(place);
    desk.panel = panel;
    if (reading !== null && place.at === "group") this.#resumed = { ...reading, group: place.group };
    if (preview === null) return;
    const { attachments, group, hasChoice, ...rest } = preview;
    const outgoing = Object.assign(new Outgoing(desk.api, group, hasChoice), rest);
    outgoing.add(attachments);
    desk.files.outgoing = outgoing;
  }
}

function previewOf({
  rows,
  group,
  to,
  hasChoice,
  caption,
  keepLocation,
  isCaptionDraft,
  draftAttachment,
}: Outgoing): Preview {
  const attachments = rows.map(({ id, name, isFolder }) => ({ id, name, isFolder }));
  return { attachments, group, to, hasChoice, caption, keepLocation, isCaptionDraft, draftAttachment };
}
