// What the phone keeps, in IndexedDB. Owns the database and how a step of the machine becomes
// one transaction: what was delivered, what was accepted and what goes out commit together,
// and strictly (9.3).

import { type Address, addressed } from "../addressing/feed";
import { marked } from "../conversation/authorship";
import { isChange } from "../conversation/feed";
import { ConversationStore, updateRecord } from "../conversation/store";
import { draftAddressees, DraftStore, putDraft, readDrafts, type TextDraft, typedText } from "../drafts/store";
import { collapseKey, type FromPhone, type Groups } from "../feed";
import type { UploadRecord } from "../files/outgoing";
import { FileStore, thumbnailKey } from "../files/store";
import type { KeptMessage } from "../history";
import { isEqual } from "../link/bytes";
import type { MailboxAccess } from "../link/key";
import { encodeObject, type PairingRecord } from "../link/pairing";
import { readObject } from "../link/payload";
import type { Erasure, LinkChange, LinkRow, LinkSnapshot, OutboxRow } from "../link/step";
import { currentRow, type StoredRow } from "../link/stored_row";
import { NotificationStore } from "../notifications/store";
import { Connection, freshFactory } from "./connection";
import { done, range, STORES, type StoreName, type Stores } from "./database";
import { deliver, markText, type OwnText } from "./delivered";

/** Another tab leads meanwhile: what this one knows may be old, and nothing of it is written. */
export class LeadLost extends Error {}

/** What ended the last link, until somebody has read it. */
export type Farewell = "here" | "there";

/** A request for the desktop. An offer of files has the record of its upload. */
export interface Queued {
  body: FromPhone;
  upload?: UploadRecord;
  /** Whom a text, a reply or an offer is for, if not for everyone. */
  address?: Address | undefined;
}

export interface Overview {
  /** Whom the link is with; null without one. */
  linkedWith: string | null;
  mailbox: Uint8Array | null;
  groups: Groups | null;
  farewell: Farewell | null;
  /** In the order in which they were written. */
  texts: OwnText[];
}

const NAME = "sealpost-phone";
const VERSION = 1;
/** The stores that hold something of a link. */
const OF_A_LINK: readonly StoreName[] = ["outbox", "accepted", "messages", "asked"];
export class PhoneStore {
  readonly files = new FileStore((names, mode, work) => this.#in(names, mode, work));
  readonly drafts = new DraftStore((names, mode, work) => this.#in(names, mode, work));
  readonly conversations = new ConversationStore((names, mode, work) => this.#in(names, mode, work));
  readonly notifications = new NotificationStore((names, mode, work) => this.#in(names, mode, work));
  /** Under which name this tab leads. */
  #lead = "";

  private constructor(private readonly connection: Connection) {}

  /** Fails where the browser keeps nothing. */
  static async open(): Promise<PhoneStore> {
    let factory = indexedDB;
    const reopen = (): Promise<IDBDatabase> => openDatabase(factory).catch(() => openDatabase((factory = freshFactory())));
    return new PhoneStore(new Connection(await openDatabase(factory), reopen));
  }

  snapshot(): Promise<LinkSnapshot | null> {
    return this.#in(["single", "outbox", "accepted"], "readonly", async (of) => {
      const row = await readLink(of);
      if (row === null) return null;
      return { row, outbox: await done(of("outbox").getAll()), accepted: await done(of("accepted").getAll()) };
    });
  }

  /** Whether there is a link, and with whom. */
  async linkedWith(): Promise<string | null> {
    return (await this.#single<StoredRow>("link"))?.peerName ?? null;
  }

  /** Leaves out the chains, because a caller may hold the result after they have moved. */
  async address(): Promise<MailboxAccess | null> {
    const row = await this.#in(["single"], "readonly", readLink);
    if (row === null) return null;
    const { mailbox, mailboxBytes, token } = row.keys;
    return { mailbox, mailboxBytes, token };
  }

  pairing(): Promise<PairingRecord | null> {
    return this.#single<PairingRecord>("pairing");
  }

  /** What every screen needs, in one transaction, because the first screen waits for it. */
  overview(): Promise<Overview> {
    return this.#in(["single", "texts"], "readonly", async (of) => {
      const [link, groups, farewell, texts] = await Promise.all([
        readLink(of),
        done<Groups | undefined>(of("single").get("groups")),
        done<Farewell | undefined>(of("single").get("farewell")),
        done<OwnText[]>(of("texts").getAll()),
      ]);
      return {
        linkedWith: link?.peerName ?? null,
        mailbox: link?.keys.mailboxBytes ?? null,
        groups: groups ?? null,
        farewell: farewell ?? null,
        texts: texts.sort((one, other) => one.order - other.order),
      };
    });
  }

  erasures(): Promise<Erasure[]> {
    return this.#in(["erasures"], "readonly", (of) => done(of("erasures").getAll()));
  }

  /** All messages of a group, oldest first. */
  messages(group: string): Promise<KeptMessage[]> {
    return this.#in(["messages"], "readonly", (of) => done(of("messages").getAll(range(group))));
  }

  /** The newest message of a group. */
  newest(group: string): Promise<KeptMessage | null> {
    return this.#in(["messages"], "readonly", async (of) => {
      const cursor = await done(of("messages").openCursor(range(group), "prev"));
      return (cursor?.value as KeptMessage | undefined) ?? null;
    });
  }

  /** Leads under a name that is new each time: whoever led before can write nothing more of
   *  what it has read. */
  async lead(name: string): Promise<void> {
    await this.#in(["single"], "readwrite", async (of) => void (await done(of("single").put(name, "lead"))));
    this.#lead = name;
  }

  /** Commits a step of the link. */
  commit(changes: readonly LinkChange[]): Promise<void> {
    return this.#leading(STORES, async (of) => {
      for (const change of changes) await apply(change, of);
    });
  }

  /** Takes a code, from any tab. One that is being joined already goes on as it is: a second
   *  greeting of this phone would pass for another device. */
  beginPairing(record: PairingRecord): Promise<void> {
    return this.#in(["single"], "readwrite", async (of) => {
      const going = await done<PairingRecord | undefined>(of("single").get("pairing"));
      if (going !== undefined && isEqual(going.linkId, record.linkId) && isEqual(going.linkKey, record.linkKey)) return;
      await done(of("single").put(record, "pairing"));
      for (const old of ["farewell", "lead"]) await done(of("single").delete(old));
    });
  }

  savePairing(record: PairingRecord): Promise<void> {
    return this.#leading(["single"], async (of) => void (await done(of("single").put(record, "pairing"))));
  }

  /** A pairing that came to nothing leaves at most an erase. */
  dropPairing(erasure: Erasure | null): Promise<void> {
    return this.#leading(["single", "erasures"], async (of) => {
      await done(of("single").delete("pairing"));
      if (erasure !== null) await done(of("erasures").put(erasure));
    });
  }

  /** The new link stands in for the pairing, and for the link before it. */
  savePaired(row: LinkRow, first: OutboxRow, old: Erasure | null): Promise<void> {
    return this.#leading(STORES, async (of) => {
      for (const name of [...OF_A_LINK, "single", "texts"] as const) await done(of(name).clear());
      await done(of("single").put(row, "link"));
      await done(of("outbox").put(first));
      if (old !== null) await done(of("erasures").put(old));
    });
  }

  forgetErasure(mailbox: string): Promise<void> {
    return this.#in(["erasures"], "readwrite", async (of) => void (await done(of("erasures").delete(mailbox))));
  }

  /** The farewell was read, with what had not arrived. The texts of a link that is there stay. */
  forgetFarewell(): Promise<void> {
    return this.#in(["single", "texts"], "readwrite", async (of) => {
      if ((await done(of("single").get("link"))) !== undefined) return;
      await done(of("single").delete("farewell"));
      await done(of("texts").clear());
    });
  }

  /**
   * Takes requests for the desktop, from any tab; false where there is no link any more. They commit
   * together, and with `rest`, which is what remains of the draft that they came from.
   */
  queue(requests: readonly (Queued & { randomId: string })[], nowMs: number, rest?: TextDraft): Promise<boolean> {
    return this.#in(["single", "outbox", "texts", "asked"], "readwrite", async (of) => {
      const link = await readLink(of);
      if (link === null) return false;
      for (const request of requests) await enqueue(of, request, marked(request.randomId, link.keys.mailboxBytes), nowMs);
      if (rest !== undefined) await putDraft(of, rest);
      return true;
    });
  }

  dropText(id: string): Promise<void> {
    return this.#in(["texts"], "readwrite", async (of) => void (await done(of("texts").delete(id))));
  }

  /** What only the tab that leads may write. */
  #leading(names: readonly StoreName[], work: (of: Stores) => Promise<void>): Promise<void> {
    return this.#in(names, "readwrite", async (of) => {
      if ((await done<string | undefined>(of("single").get("lead"))) !== this.#lead) throw new LeadLost();
      await work(of);
    });
  }

  #single<Value>(key: string): Promise<Value | null> {
    return this.#in(["single"], "readonly", async (of) => (await done<Value | undefined>(of("single").get(key))) ?? null);
  }

  #in<Result>(names: readonly StoreName[], mode: IDBTransactionMode, work: (of: Stores) => Promise<Result>): Promise<Result> {
    return this.connection.transact(names, mode, work);
  }
}

async function openDatabase(factory: IDBFactory): Promise<IDBDatabase> {
  const opening = factory.open(NAME, VERSION);
  opening.onupgradeneeded = () => {
    const { result: database } = opening;
    const keyPaths: Record<StoreName, string | string[] | null> = { single: null, outbox: "id", accepted: "order", erasures: "mailbox", messages: ["group", "position"], texts: "id", asked: "id" };
    for (const name of STORES) database.createObjectStore(name, { keyPath: keyPaths[name] });
  };
  return done(opening);
}

async function readLink(of: Stores): Promise<LinkRow | null> {
  const stored = await done<StoredRow | undefined>(of("single").get("link"));
  return stored === undefined ? null : currentRow(stored, "offered");
}

async function enqueue(of: Stores, { body, upload, address }: Queued, id: string, nowMs: number): Promise<void> {
  const rows = await done<OutboxRow[]>(of("outbox").getAll());
  if (body.type === "history" && (await isAsked(body, rows, of))) return;
  const collapse = collapseKey(body);
  for (const row of rows) if (collapse !== null && row.collapse === collapse && row.seq === null) await done(of("outbox").delete(row.id));
  const order = Math.max(0, ...rows.map((row) => row.order)) + 1;
  const row: OutboxRow = { id, order, kind: collapse === null ? "msg" : "state", collapse, body: encodeObject(addressed(body, address)), queuedMs: nowMs, seq: null, createdMs: null };
  await done(of("outbox").put(row));
  if (body.type === "history") await done(of("asked").put({ id, group: body.group, before: body.before }));
  if (body.type === "text") await addText(of, { id, group: body.group, text: body.text, atMs: nowMs, address });
  if (body.type === "reply") await addText(of, { id, group: body.group, text: body.text, atMs: nowMs, replyTo: body.position, address });
  if (body.type === "cancelFiles") await withdrawOffer(of, body.transfer);
  if (body.type === "offerFiles" && upload !== undefined) {
    const { group, files } = upload;
    const text = [...files.items.map(({ name }) => name), files.caption].join("\n").trim();
    await addText(of, { id, group, text, atMs: nowMs, files, address });
    await done(of("single").put(upload, ["upload", group, id]));
    if (body.thumbnail !== null) await done(of("single").put(body.thumbnail.jpeg, thumbnailKey(group, files.transfer)));
  }
}

/** Lists the drafts among the texts that never arrived, which outlast the link until they were read. */
async function strandDrafts(of: Stores): Promise<void> {
  for (const draft of await readDrafts(of)) {
    const [id, text, names] = [`draft ${draft.key}`, typedText(draft), draftAddressees(draft)];
    if (text.trim() !== "") await addText(of, { id, group: draft.key, text, atMs: 0, address: names && { names } });
  }
}

async function addText(of: Stores, text: Omit<OwnText, "order" | "state" | "reason">): Promise<void> {
  const texts = await done<OwnText[]>(of("texts").getAll());
  const order = Math.max(0, ...texts.map((one) => one.order)) + 1;
  await done(of("texts").put({ ...text, order, state: "waiting", reason: null } satisfies OwnText));
}

/** Takes back an offer that hasn't left, so that the group sees neither its names nor its thumbnail. */
async function withdrawOffer(of: Stores, transfer: string): Promise<void> {
  const text = (await done<OwnText[]>(of("texts").getAll())).find(({ files }) => files?.transfer === transfer);
  if (text?.state !== "waiting") return;
  for (const name of ["outbox", "texts"] as const) await done(of(name).delete(text.id));
  await done(of("single").delete(thumbnailKey(text.group, transfer)));
  // The leading tab still has the row in memory. It can commit nothing until it has loaded the outbox anew.
  await done(of("single").delete("lead"));
}

/** Records that an outbox row will never arrive, if it changes a message. */
async function decline(of: Stores, id: string, code: string): Promise<void> {
  const row = await done<OutboxRow | undefined>(of("outbox").get(id));
  const body = row === undefined ? null : readObject(row.body);
  if (isChange(body)) await updateRecord(of, body.group, { declined: { request: body.type, code } });
}

async function apply(change: LinkChange, of: Stores): Promise<void> {
  switch (change.is) {
    case "row":
      await done(of("single").put(change.row, "link"));
      return;
    case "outbox":
      await done(of("outbox").put(change.row));
      return markText(of, change.row.id, change.row.seq === null ? "waiting" : "stored", null);
    case "outboxGone":
      if (change.why !== "replaced" && change.why !== "received") await decline(of, change.id, change.why);
      await done(of("outbox").delete(change.id));
      if (change.why === "replaced") return;
      if (change.why === "received") return markText(of, change.id, "received", null);
      await done(of("asked").delete(change.id));
      return markText(of, change.id, "failed", change.why);
    case "accepted":
      await done(of("accepted").put({ order: change.order, id: change.id }));
      await done(of("accepted").delete(IDBKeyRange.upperBound(change.keptFrom, true)));
      return;
    case "arrived":
      return deliver(change.payload, of);
    case "forgotten":
      await strandDrafts(of);
      for (const name of [...OF_A_LINK, "single"] as const) await done(of(name).clear());
      if (change.by === "here") await done(of("texts").clear());
      await done(of("single").put(change.by, "farewell"));
      if (change.erasure !== null) await done(of("erasures").put(change.erasure));
  }
}

/** Whether the same is asked for already, and still waits here. */
async function isAsked({ group, before }: { group: string; before: number }, rows: readonly OutboxRow[], of: Stores): Promise<boolean> {
  const asked = await done<{ id: string; group: string; before: number }[]>(of("asked").getAll());
  return asked.some((one) => one.group === group && one.before === before && rows.some(({ id }) => id === one.id));
}
