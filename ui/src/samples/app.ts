// The state of the sample app, and what the other devices do to it. Its commands stand in
// the files beside it.

import type { AppError } from "../bindings/AppError";
import type { AppErrorCode } from "../bindings/AppErrorCode";
import type { AppView } from "../bindings/AppView";
import type { GroupView } from "../bindings/GroupView";
import type { HistoryEntry } from "../bindings/HistoryEntry";
import type { IssueView } from "../bindings/IssueView";
import type { MessageView } from "../bindings/MessageView";
import type { EventName } from "../bindings/names";
import type { RelayChangeView } from "../bindings/RelayChangeView";
import type { RelayRejection } from "../bindings/RelayRejection";
import type { RelayTestStepName } from "../bindings/RelayTestStepName";
import type { RelayTestView } from "../bindings/RelayTestView";
import { plainText } from "../content";
import { addressedMessages } from "./addressing";
import { chatMessages, quoteOf } from "./conversation";
import { albumFromPhone, everydayFiles, filesInEveryState } from "./files";
import { yearOfFiles } from "./library";
import { sampleIssues, sampleMemberIssues } from "./lists";
import { keptMessages, messagesInEveryState, sampleMessages, unchanged } from "./messages";
import { member, otherWords, sceneView } from "./view";

export type Args = Record<string, unknown>;

export class SampleState {
  view: AppView;
  readonly messages = new Map<string, MessageView[]>();
  /** By group: what happened since the window was opened, newest first. */
  readonly events = new Map<string, HistoryEntry[]>();
  /** The same for its relays. */
  readonly relayChanges = new Map<string, RelayChangeView[]>();
  /** The choice of history with which each request was accepted. */
  readonly histories: string[] = [];
  /** Why an admitted device gets no history. */
  historyError: AppError | null = null;
  readonly copied: string[] = [];
  /** Addresses that were opened outside of the window. */
  readonly opened: string[] = [];
  /** The groups that the window said it shows. */
  readonly shown: (string | null)[] = [];
  /** Whether the window said that it shows the delivery issues. */
  showsIssues = false;
  issues: IssueView[] = [];
  /** Commands that are refused, by name, until they are taken out. */
  readonly refused = new Map<string, AppError>();
  /** The backup that the person chooses. */
  backupName: string | null = "sealpost.sealpost-backup";
  /** How many groups a backup has to leave out. */
  leftOut = 0;
  /** Of how many groups an export can't read all. */
  damaged = 0;
  /** Whether a backup, a restore or an export stays in the midst of it. */
  isWorkHeld = false;
  isCancelled = false;
  /** Where a test of a relay fails. */
  failingStep: RelayTestStepName | null = null;
  /** What a test of a relay finds beside its steps. */
  findings: Partial<RelayTestView> = {};
  readonly #size: number;
  /** Whether something was written in the group that has no other device yet. */
  readonly #hasKept: boolean;
  /** Whether two of the groups hold files in place of texts. */
  readonly #hasFiles: boolean;
  /** Whether a phone has sent an album to the first group. */
  readonly #hasAlbum: boolean;
  /** Whether the first group has a year of photos, files and links. */
  readonly #hasYear: boolean;
  readonly #handlers = new Map<string, (payload: unknown) => void>();

  /** `size`: how many messages the largest group has. */
  constructor(scene: string, language: string, size: number) {
    this.view = sceneView(scene, language);
    this.#size = size;
    this.#hasKept = scene === "notes";
    this.#hasFiles = scene === "files";
    this.#hasAlbum = scene === "album";
    this.#hasYear = scene === "library";
    this.#fillMessages();
  }

  listen(event: EventName, handler: (payload: unknown) => void): Promise<void> {
    this.#handlers.set(event, handler);
    return Promise.resolve();
  }

  emit(event: EventName, payload: unknown): void {
    this.#handlers.get(event)?.(structuredClone(payload));
  }

  tell(): void {
    this.view = { ...this.view };
    this.emit("view", this.view);
  }

  set(change: Partial<AppView>): void {
    this.view = { ...this.view, ...change };
    this.tell();
  }

  /** Changes one group and tells the window. */
  change(id: string, change: Partial<GroupView>): void {
    this.set({ groups: this.view.groups.map((one) => (one.id === id ? { ...one, ...change } : one)) });
  }

  group(id: unknown): GroupView {
    const found = this.view.groups.find((one) => one.id === id);
    if (found === undefined) throw refusal("group-unknown");
    return found;
  }

  rows(id: unknown): MessageView[] {
    return this.messages.get(String(id)) ?? [];
  }

  /** Replaces a group's messages, brings their quotes up to date and tells the window. */
  setRows(id: string, rows: MessageView[], from: number): void {
    for (const row of rows) {
      const quote = row.replyTo;
      if (quote?.kind === "message") row.replyTo = quoteOf(rows.find(({ position }) => position === quote.position));
    }
    this.messages.set(id, rows);
    this.emit("messages", { group: id, from });
    if (this.view.groups.some((one) => one.id === id)) this.change(id, { lastMessage: lastMessage(rows) });
  }

  /** Changes a message, as its author or a receipt does. */
  update(id: string, position: number, change: Partial<MessageView>): void {
    this.setRows(id, this.rows(id).map((row) => (row.position === position ? Object.assign({ ...row }, change) : row)), position);
  }

  erase(id: string, position: number): void {
    this.setRows(id, this.rows(id).filter((row) => row.position !== position), position);
  }

  /** Takes a group off the list. */
  remove(id: unknown): void {
    const groups = this.view.groups.filter((one) => one.id !== id);
    this.set({ groups, screen: groups.length === 0 ? "firstStart" : "ready" });
  }

  newRow(position: number, authorId: string, authorName: string, text: string): MessageView {
    const nowMs = Date.now();
    return { ...unchanged, position, id: `made-${position}`, own: authorId === "me", authorId, authorName, via: null, kind: "text", text, sentAtMs: nowMs, storedAtMs: nowMs, delivery: null };
  }

  /** Another device writes `count` messages. */
  receive(id: string, text: string, count = 1): void {
    const rows = this.rows(id);
    const from = (rows.at(-1)?.position ?? 0) + 1;
    const author = this.group(id).members[0] ?? member("other", "Other");
    const fresh = Array.from({ length: count }, (_, index) => this.newRow(from + index, author.id, author.name, count > 1 ? `${text} ${index + 1}` : text));
    this.messages.set(id, [...rows, ...fresh]);
    this.emit("messages", { group: id, from });
    this.change(id, { unread: this.group(id).unread + count, lastPosition: from + count - 1, lastMessage: lastMessage(fresh) });
  }

  /** Another device has used the code and asks to join. */
  request(id: string, name: string, shown: string[] = otherWords): void {
    const { pairing } = this.group(id);
    if (pairing === null) return;
    const request = { id: `request-${pairing.requests.length}`, name, words: shown, looksLike: null };
    this.change(id, { pairing: { ...pairing, requests: [...pairing.requests, request] } });
  }

  /** The relay rejects the newest own message for its last recipient. */
  reject(id: string, rejection: RelayRejection): void {
    const row = this.rows(id).findLast((one) => one.own);
    const last = row?.delivery?.recipients.at(-1);
    if (row?.delivery == null || last === undefined) return;
    Object.assign(last, { state: "sending", rejection });
    Object.assign(row.delivery, { state: "sending", onRelay: row.delivery.total - 1 });
    this.emit("messages", { group: id, from: row.position });
  }

  /** Says no to a command from now on, or no longer. */
  refuse(command: string, code: AppErrorCode | null, args: AppError["args"] = {}): void {
    if (code === null) this.refused.delete(command);
    else this.refused.set(command, refusal(code, args));
  }

  #fillMessages(): void {
    const nowMs = Date.now();
    const counts: Record<string, number> = { devices: 40, destroyed: 9, family: 60, full: 1600, leaving: 8, left: 12, many: this.#size, removed: 12 };
    for (const one of this.view.groups) {
      const rows = this.#sampleRows(one, counts[one.id] ?? 0, nowMs);
      this.messages.set(one.id, rows);
      one.lastPosition = rows.at(-1)?.position ?? 0;
      one.lastMessage = lastMessage(rows);
      one.readPosition = readBefore(rows, one.unread);
      if (one.issueCount > 0) this.issues = (one.id === "family" ? sampleMemberIssues : sampleIssues)(one, nowMs).slice(0, one.issueCount);
    }
  }

  #sampleRows(one: GroupView, count: number, nowMs: number): MessageView[] {
    const me = { id: "me", name: "Laptop" };
    if (one.id === "chat") return chatMessages(nowMs);
    if (one.id === "devices" && one.addressees !== undefined) return addressedMessages(one, nowMs);
    if (one.id === "devices" && this.#hasAlbum) return albumFromPhone(one, nowMs, Math.min(this.#size, 1000));
    if (one.id === "devices" && this.#hasYear) return yearOfFiles(one, nowMs, this.#size);
    if (one.id === "devices" && this.#hasFiles) return everydayFiles(one, nowMs);
    if (one.id === "states" && this.#hasFiles) return filesInEveryState(one, nowMs);
    if (one.id === "states") return messagesInEveryState(me, one.members, nowMs);
    if (one.id === "alone" && this.#hasKept) return keptMessages(me, nowMs);
    return sampleMessages(count, me, one.members, nowMs);
  }
}

export function refusal(code: AppErrorCode, args: AppError["args"] = {}): AppError {
  return { code, args };
}

/** The position before the `unread` newest messages of others. */
function readBefore(rows: MessageView[], unread: number): number {
  if (unread === 0) return rows.at(-1)?.position ?? 0;
  const others = rows.filter((row) => !row.own);
  return Math.max(0, (others[others.length - unread]?.position ?? 1) - 1);
}

function lastMessage(rows: MessageView[]): GroupView["lastMessage"] {
  const row = rows.at(-1);
  if (row === undefined) return null;
  return { author: row.own ? row.via : row.authorName, excerpt: plainText(row)?.slice(0, 120) ?? null, storedAtMs: row.storedAtMs };
}
