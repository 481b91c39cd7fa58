// Keeps the stored messages of a group in line with the computer's, and with their timers.
//
// A group's record is in the object store "single", so the database keeps its version.

import { forgetThumbnail, forgetTransfer } from "../files/store";
import type { KeptMessage } from "../history";
import { readObject } from "../link/payload";
import type { OutboxRow } from "../link/step";
import { done, range, type Stores, type Transact } from "../shell/database";
import type { OwnText } from "../shell/delivered";
import { type Change, type Check, type Checked, type Conversation, type Declined, isChange } from "./feed";
import { afterCheck, afterExpiry, heldOf, nextExpiry, type Revised } from "./revise";

/** A group keeps at most this many messages here; older ones are asked for again. */
export const MESSAGES_MAX = 3_000;
const PREFIX = "conversation:";

export interface GroupRecord {
  group: string;
  /** As of the last tail. */
  conversation: Conversation | null;
  /** The position before the last tail; 0 if that is the whole history. */
  from: number;
  /** The last revision for which the messages were checked. */
  checked: number | null;
  /** The own texts that the computer had when the check was asked for, but hadn't listed. */
  unlisted: string[];
  /** Nothing expires before this time. */
  expiresAt: number;
  declined: Pick<Declined, "request" | "code"> | null;
  /** Absent if an older page stored the last tail, and dropped its devices and addressees. */
  hasAddressing?: true;
}

export async function readRecord(of: Stores, group: string): Promise<GroupRecord> {
  const stored = await done<GroupRecord | undefined>(of("single").get(PREFIX + group));
  return (
    stored ?? { group, conversation: null, from: 0, checked: null, unlisted: [], expiresAt: Infinity, declined: null }
  );
}

export async function updateRecord(of: Stores, group: string, fields: Partial<GroupRecord>): Promise<void> {
  await done(of("single").put({ ...(await readRecord(of, group)), ...fields }, PREFIX + group));
}

export async function forgetRecord(of: Stores, group: string): Promise<void> {
  await done(of("single").delete(PREFIX + group));
}

export async function applyChecked(of: Stores, answer: Checked): Promise<void> {
  const { group, revision } = answer;
  const { conversation, from, unlisted } = await readRecord(of, group);
  await applyRevised(of, afterCheck(await done(of("messages").getAll(range(group))), answer, from));
  if (revision !== conversation?.revision) return;
  // Each of them was refused, deleted, or is among the computer's messages.
  for (const id of unlisted) {
    const text = await done<OwnText | undefined>(of("texts").get(id));
    if (text?.state !== "received") continue;
    await done(of("texts").delete(id));
    if (text.files !== undefined) await forgetThumbnail(of, group, text.files.transfer);
  }
  await updateRecord(of, group, { checked: revision, unlisted: [] });
}

export async function applyRevised(of: Stores, { gone, stale, written }: Revised): Promise<void> {
  for (const message of [...gone, ...stale]) of("messages").delete([message.group, message.position]);
  for (const message of written) of("messages").put(message);
  for (const { group, files, id } of gone) if (files !== undefined) await forgetTransfer(of, group, files.transfer, id);
  // A later check wouldn't list a stale message, so its files go now. Only its upload goes on.
  for (const { group, files } of stale) if (files !== undefined) await forgetTransfer(of, group, files.transfer, null);
}

/** Drops the oldest messages of a group beyond what is kept. */
export async function trim(of: Stores, group: string): Promise<void> {
  const over = (await done(of("messages").count(range(group)))) - MESSAGES_MAX;
  if (over <= 0) return;
  const stale = await done<KeptMessage[]>(of("messages").getAll(range(group), over + 1));
  await applyRevised(of, {
    gone: [],
    written: stale.splice(over).map((first) => ({ ...first, afterGap: true })),
    stale,
  });
}

export class ConversationStore {
  constructor(private readonly transact: Transact) {}

  records(): Promise<GroupRecord[]> {
    return this.transact(["single"], "readonly", (of) =>
      done(of("single").getAll(IDBKeyRange.bound(PREFIX, `${PREFIX}\uffff`))),
    );
  }

  /** The changes that the computer hasn't acknowledged, in order. */
  changes(): Promise<Change[]> {
    return this.transact(["outbox"], "readonly", async (of) => {
      const rows = (await done<OutboxRow[]>(of("outbox").getAll())).sort((one, other) => one.order - other.order);
      return rows.map(({ body }) => readObject(body)).filter(isChange);
    });
  }

  /** What to ask the computer for the group's revision; null if the tail is all that is stored. */
  beginCheck(group: string): Promise<Check | null> {
    return this.transact(["single", "messages", "texts"], "readwrite", async (of) => {
      const { conversation, from } = await readRecord(of, group);
      if (conversation === null) return null;
      const { revision } = conversation;
      await trim(of, group);
      const held = heldOf(await done(of("messages").getAll(range(group, 0, from))));
      const texts = await done<OwnText[]>(of("texts").getAll());
      const unlisted = texts.filter((text) => text.group === group && text.state === "received").map(({ id }) => id);
      const isNeeded = held.length + unlisted.length > 0;
      await updateRecord(of, group, isNeeded ? { unlisted } : { checked: revision });
      return isNeeded ? { type: "check", group, revision, held } : null;
    });
  }

  /** `nowMs` is by the computer's clock. */
  expire(group: string, nowMs: number): Promise<void> {
    return this.transact(["single", "messages"], "readwrite", async (of) => {
      const messages = await done<KeptMessage[]>(of("messages").getAll(range(group)));
      await applyRevised(of, afterExpiry(messages, nowMs));
      await updateRecord(of, group, { expiresAt: nextExpiry(messages, nowMs) });
    });
  }

  dismissDeclined(group: string): Promise<void> {
    return this.transact(["single"], "readwrite", (of) => updateRecord(of, group, { declined: null }));
  }
}
