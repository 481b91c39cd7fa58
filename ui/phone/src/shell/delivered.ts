// What the desktop said becomes what the phone shows, inside a transaction of the store.

import type { Address } from "../addressing/feed";
import { nextExpiry } from "../conversation/revise";
import { applyChecked, applyRevised, forgetRecord, readRecord, trim, updateRecord } from "../conversation/store";
import { isTransient, readBody, type Groups } from "../feed";
import type { Files } from "../files/feed";
import { forgetFiles, forgetTransfer, thumbnailKey } from "../files/store";
import { type Batch, keepBatch, type KeptMessage } from "../history";
import type { Payload } from "../link/payload";
import { updateNotifications } from "../notifications/store";
import { done, range, type Stores } from "./database";

/** A text that was written here and is not yet among the desktop's messages. */
export interface OwnText {
  id: string;
  order: number;
  group: string;
  text: string;
  atMs: number;
  state: "waiting" | "stored" | "received" | "failed";
  /** Why it failed. */
  reason: string | null;
  /** The files that it offers. Its text then lists their names. */
  files?: Files;
  /** The position of the message that it answers. */
  replyTo?: number;
  /** Absent if it is for everyone. */
  address?: Address | undefined;
}

export async function markText(of: Stores, id: string, state: OwnText["state"], reason: string | null): Promise<void> {
  const text = await done<OwnText | undefined>(of("texts").get(id));
  if (text !== undefined) await done(of("texts").put({ ...text, state, reason }));
}

/** What the desktop said becomes what the phone shows, in the transaction that accepts it. */
export async function deliver(payload: Payload, of: Stores): Promise<void> {
  const body = readBody(payload.body);
  if (body === null || isTransient(body)) return;
  if (body.type === "notifications") return updateNotifications(of, { status: body });
  if (body.type === "groups") {
    const { type: _, ...groups } = body;
    const before = await done<Groups | undefined>(of("single").get("groups"));
    await done(of("single").put(groups, "groups"));
    // What isn't shared with this phone any more doesn't stay on it.
    for (const { id } of before?.groups ?? []) {
      if (groups.groups.some((group) => group.id === id)) continue;
      await done(of("messages").delete(range(id)));
      await forgetFiles(of, id);
      await forgetRecord(of, id);
    }
    return;
  }
  if (body.type === "thumbnail") {
    if (await isOffered(of, body.group, body.transfer)) await done(of("single").put(body.jpeg, thumbnailKey(body.group, body.transfer)));
    return;
  }
  if (body.type === "refused") {
    await markText(of, body.message, "failed", body.code);
    await done(of("asked").delete(body.message));
    return;
  }
  if (body.type === "declined") return updateRecord(of, body.group, { declined: { request: body.request, code: body.code } });
  return body.type === "checked" ? applyChecked(of, body) : deliverBatch(body, of);
}

async function deliverBatch(batch: Batch, of: Stores): Promise<void> {
  const { group } = batch;
  const messages = of("messages");
  if (batch.type === "tail") {
    // A tail has all messages after `from`, so any other was deleted.
    const from = batch.from ?? 0;
    const covered = await done<KeptMessage[]>(messages.getAll(range(group, from + 1)));
    const gone = covered.filter(({ position }) => !batch.messages.some((one) => one.position === position));
    await applyRevised(of, { gone, stale: [], written: [] });
    await updateRecord(of, group, { conversation: batch.conversation ?? null, from, hasAddressing: true });
  }
  const kept = (position: number): Promise<KeptMessage | undefined> => done(messages.get([group, position]));
  const asked = batch.type === "page" ? await done<{ before: number } | undefined>(of("asked").get(batch.request)) : undefined;
  const written = await keepBatch(batch, asked?.before ?? null, kept);
  for (const message of written) {
    // A passed-on offer may have been forged under the id of the author's own transfer.
    const old = isPassedOn(message) ? undefined : await kept(message.position);
    if (old?.files !== undefined && isPassedOn(old)) await forgetTransfer(of, group, old.files.transfer, null);
    await done(messages.put(message));
    await done(of("texts").delete(message.id));
  }
  const expiresAt = nextExpiry(written);
  if (expiresAt < (await readRecord(of, group)).expiresAt) await updateRecord(of, group, { expiresAt });
  if (batch.type === "page") await done(of("asked").delete(batch.request));
  if (batch.type === "tail") await trim(of, group);
}

function isPassedOn({ details }: KeptMessage): boolean {
  return typeof details?.passedOnBy === "string";
}

/** Whether a message offers the transfer. It may have expired since its thumbnail was asked for. */
async function isOffered(of: Stores, group: string, transfer: string): Promise<boolean> {
  const request = of("messages").openCursor(range(group), "prev");
  for (let cursor = await done(request); cursor !== null; cursor = await done(request)) {
    if ((cursor.value as KeptMessage).files?.transfer === transfer) return true;
    cursor.continue();
  }
  return false;
}
