// What was typed and not sent yet, as it is stored.
//
// Drafts are in the object store "single", so the database keeps its version, and an older page
// erases them together with the link.

import type { Choice } from "../addressing/audience";
import { done, type Stores, type Transact } from "../shell/database";

const PREFIX = "draft:";

export interface TextDraft {
  /** The id of its group, or the key of its share. */
  key: string;
  /** The new message, reply or caption. An edit leaves it alone. */
  text: string;
  /** `to` is set if the message is addressed, and names those that get the reply or edit. */
  target: { as: "reply" | "edit"; position: number; to?: string[] } | null;
  /** The text of an edit. Null until it differs from the message, so that the draft holds no copy of that. */
  edited: string | null;
  /** Set for a share. Once it is `queued`, its messages are stored and it must not be offered again. */
  share?: "typed" | "queued";
  /** The group's choice of devices. It stays after sending. */
  to?: Choice;
  /** A share's own choices, which must not change the choice under a group's draft. */
  choices?: { group: string; to: Choice }[];
}

export function emptyDraft(key: string): TextDraft {
  return { key, text: "", target: null, edited: null };
}

/** Everything that was typed into a draft: its text, then its edit. May be empty. */
export function typedText({ text, edited }: TextDraft): string {
  return [text, edited].filter(Boolean).join("\n");
}

/** The names of those that a draft is for; undefined for everyone. */
export function draftAddressees({ target, to }: TextDraft): string[] | undefined {
  return target?.to ?? to?.map(({ name }) => name);
}

export function readDrafts(of: Stores): Promise<TextDraft[]> {
  return done(of("single").getAll(IDBKeyRange.bound(PREFIX, `${PREFIX}\uffff`)));
}

/** Deletes a draft that is empty. Stores nothing once the link has ended. */
export async function putDraft(of: Stores, draft: TextDraft): Promise<void> {
  const [single, key] = [of("single"), PREFIX + draft.key];
  const isEmpty = draft.text === "" && draft.target === null && draft.share === undefined && draft.to === undefined;
  if (isEmpty) await done(single.delete(key));
  else if ((await done(single.count("link"))) > 0) await done(single.put(draft, key));
}

export class DraftStore {
  constructor(private readonly transact: Transact) {}

  list(): Promise<TextDraft[]> {
    return this.transact(["single"], "readonly", readDrafts);
  }

  put(draft: TextDraft): Promise<void> {
    return this.transact(["single"], "readwrite", (of) => putDraft(of, draft));
  }
}
