// What the page shows: the stored data as it was last read, the link's state, and where the
// person is. Owns navigation and what is asked of the client; nothing here is durable.

import type { Address, Device } from "./addressing/feed";
import type { ShownMessage } from "./conversation/pending";
import { Upkeep } from "./conversation/upkeep";
import { isIos, isStandalone } from "./device";
import { Drafts } from "./drafts/drafts";
import type { TextDraft } from "./drafts/store";
import { isEqual } from "./link/bytes";
import { type CodeFault, parseCode, type PairingCode } from "./link/code";
import type { FromPhone, Groups, TextPart, Transient } from "./feed";
import type { Draft } from "./files/outgoing";
import { ChunkRoutes } from "./files/routes";
import { Transfers } from "./files/transfers";
import { greet } from "./greeting";
import { Notifications } from "./notifications/notifications";
import { pageUrl, persistStorage } from "./offline/install";
import { type Place, readTarget, type Target } from "./place";
import { Shares } from "./share/shares";
import { HttpTransport } from "./shell/http";
import { PhoneClient } from "./shell/client";
import { isQuotaError } from "./shell/connection";
import type { OwnText } from "./shell/delivered";
import { type Farewell, PhoneStore } from "./shell/store";
import { Tabs, tabStorage } from "./shell/tabs";
import { EMPTY_VIEW, type PhoneView } from "./shell/view";

export type Stage = "opening" | "ready" | "noStorage" | "full" | "broken";

/** A pairing code that hasn't been used yet, with the link that it came in. */
export interface ScannedCode {
  code: PairingCode;
  link: string;
}

/** The state of a history entry. `followsList` is set if the entry before it is the list of groups. */
type Entry = Place & { followsList?: boolean };

const followsList = (): boolean => (history.state as Entry | null)?.followsList === true;

/** Randomness of the system: the one source of it. */
const random = (count: number): Uint8Array => crypto.getRandomValues(new Uint8Array(count));

export class Phone {
  /** Called after everything that changes what is shown; several changes may come as one. */
  onchange: () => void = () => {};
  /** Called with each answer to `wholeText`, whichever tab asked for it. */
  readonly textListeners = new Set<(part: TextPart) => void>();
  stage: Stage = "opening";
  view: PhoneView = EMPTY_VIEW;
  place: Place = { is: "groups" };
  groups: Groups | null = null;
  texts: OwnText[] = [];
  farewell: Farewell | null = null;
  messages: ShownMessage[] = [];
  /** The newest message of each group. */
  newest: ReadonlyMap<string, ShownMessage> = new Map();
  /** What was read here, by group; the desktop is told too. */
  read: ReadonlyMap<string, number> = new Map();
  codeFault: CodeFault | null = null;
  /** A code that was scanned although there is a link. */
  offered: ScannedCode | null = null;
  /** A code that waits until the user has chosen between the browser and the Home Screen. */
  undecided: ScannedCode | null = null;
  /** Whom the stored link is with; null without one. */
  linkedWith: string | null = null;
  /** A link that was made in this window is greeted once. */
  isWelcome = false;
  isOnline = true;
  /** A code was taken, and what comes of it isn't known yet. */
  isBeginning = false;
  /** Whose messages those are. */
  messagesOf: string | null = null;
  readonly relay = location.host;
  transfers: Transfers | null = null;
  upkeep: Upkeep | null = null;
  notifications: Notifications | null = null;
  readonly drafts = new Drafts(() => this.onchange());
  readonly shares = new Shares(this.drafts, () => this.onchange());
  /** The link's mailbox, with which this phone marks its messages. */
  mailbox: Uint8Array | null = null;
  #store: PhoneStore | null = null;
  #client: PhoneClient | null = null;
  #asked = new Set<string>();
  #reading: Promise<void> | null = null;
  #isStale = false;
  /** Whether the groups have yet to be shown for the first time. */
  #isArriving = true;

  async open(fragment: string, phone: { name: string; platform: string }): Promise<void> {
    try {
      this.#store = await PhoneStore.open();
    } catch {
      this.#update({ stage: "noStorage" });
      return;
    }
    const tabs = new Tabs(Array.from(random(8), (byte) => byte.toString(16)).join(""), tabStorage());
    const [store, base] = [this.#store, new URL("v1/", location.href)];
    const client = new PhoneClient(store, new HttpTransport(base), tabs, random, () => Date.now(), () => performance.now());
    this.#client = client;
    this.drafts.store = store.drafts;
    client.onview = (view) => this.#handleView(view);
    client.ondata = () => void this.#read();
    client.ontransient = (body) => this.#handleTransient(body);
    client.onbroken = (error) => this.#fail(error);
    this.transfers = new Transfers(store.files, new ChunkRoutes(base, () => store.address()), random, (requests, rest) => client.queueAll(requests, rest), client.onbroken);
    this.upkeep = new Upkeep(store.conversations, (check) => client.queue(check).then(() => this.transfers?.thumbnails.askAgain(check.group)), client.ondata);
    this.notifications = new Notifications(this, store.notifications, client.ondata);
    const target = readTarget(fragment);
    if (fragment !== "" && target === null) await this.take(fragment, phone);
    tabs.start();
    await this.#read();
    this.#listen(client);
    await this.#follow(target);
    this.#openOnlyGroup();
    this.transfers.start().catch(client.onbroken);
    if (this.stage === "opening") this.#update({ stage: "ready" });
  }

  /** Takes the pairing code or the target that a fragment holds. */
  async take(fragment: string, phone: { name: string; platform: string }): Promise<void> {
    if (this.#store === null) return;
    const target = readTarget(fragment);
    if (target !== null) return this.#follow(target);
    const code = parseCode(fragment);
    this.#update({ codeFault: typeof code === "string" ? code : null, offered: null, undecided: null });
    if (typeof code === "string") return;
    const scanned = { code, link: pageUrl() + fragment };
    try {
      if ((await this.#store.linkedWith()) !== null) this.#update({ offered: scanned });
      else await this.#begin(scanned, phone);
    } catch (error) {
      this.#fail(error);
    }
  }

  /** On iOS, an app on the Home Screen can't use the browser's pairing, so the user chooses first. */
  async #begin(scanned: ScannedCode, phone: { name: string; platform: string }): Promise<void> {
    if (isIos() && !isStandalone()) this.#update({ undecided: scanned });
    else await this.#pair(scanned.code, phone);
  }

  /** The user has chosen the browser. */
  async pairHere(phone: { name: string; platform: string }): Promise<void> {
    if (this.undecided !== null) await this.#pair(this.undecided.code, phone).catch((error: unknown) => this.#fail(error));
  }

  async #pair(code: PairingCode, phone: { name: string; platform: string }): Promise<void> {
    this.#update({ isBeginning: true, undecided: null });
    await this.#client?.pair(code, phone);
  }

  /** The person wants the new code in place of the link. */
  async acceptOffer(phone: { name: string; platform: string }): Promise<void> {
    const scanned = this.offered;
    this.#update({ offered: null });
    if (scanned === null) return;
    await this.#begin(scanned, phone).catch((error: unknown) => this.#fail(error));
  }

  /** The link stays as it is. */
  declineOffer(): void {
    this.#update({ offered: null, undecided: null });
  }

  answerDigits(isSame: boolean): void {
    this.#client?.act({ is: "digits", isSame });
  }

  cancelPairing(): void {
    this.#client?.act({ is: "cancel" });
  }

  retry(): void {
    this.#client?.act({ is: "retry" });
  }

  unpair(): void {
    this.#client?.act({ is: "unpair" });
  }

  /** That something couldn't be read was seen. */
  noteSkipped(): void {
    this.#client?.act({ is: "noted", count: this.view.status?.skipped ?? 0 });
  }

  /** A failure, a fault of a code or a farewell was read. */
  async dismiss(): Promise<void> {
    this.#update({ codeFault: null });
    this.#client?.act({ is: "read" });
    await this.#store?.forgetFarewell();
    await this.#read();
  }

  /** Resolves to whether the text, or the offer of the files, is stored. `address` and `rest` are as for `ask`. */
  write(group: string, what: string | Draft, address: Address | undefined, rest?: TextDraft): Promise<boolean> {
    return typeof what === "string" ? this.ask({ type: "text", group, text: what }, address, rest) : this.#stored(this.transfers?.send(group, what, address, rest));
  }

  /**
   * Resolves to whether the request is stored. Without `address`, a new message is for everyone.
   * `rest` replaces its draft in the same transaction.
   */
  ask(body: FromPhone, address?: Address, rest?: TextDraft): Promise<boolean> {
    return this.#stored(this.#client?.queueAll([{ body, address }], rest));
  }

  async #stored(storing: Promise<boolean> | undefined): Promise<boolean> {
    try {
      return (await storing) ?? false;
    } catch (error) {
      this.#fail(error);
      return false;
    }
  }

  async rewrite(text: OwnText, address: Address | undefined): Promise<void> {
    if (await this.write(text.group, text.text, address)) await this.drop(text.id);
  }

  async drop(id: string): Promise<void> {
    await this.#store?.dropText(id);
    await this.#read();
  }

  /** Asks for the messages before a position, once while a group is open: an answer may fail. */
  askOlder(group: string, before: number): void {
    const key = `${group} ${before} ${this.upkeep?.generation(group)}`;
    if (this.#asked.has(key)) return;
    this.#asked.add(key);
    void this.#client?.queue({ type: "history", group, before });
  }

  markRead(group: string, position: number): void {
    if (position <= (this.read.get(group) ?? 0) || !Number.isSafeInteger(position)) return;
    this.#update({ read: new Map([...this.read, [group, position]]) });
    const known = this.groups?.groups.find(({ id }) => id === group);
    if (known !== undefined && known.unread > 0) void this.#client?.queue({ type: "read", group, position });
  }

  /** The devices that this phone can address in a group. */
  devices(group: string): readonly Device[] {
    return this.upkeep?.record(group)?.conversation?.devices ?? [];
  }

  /** The desktop's name, as it says it itself. */
  get desktop(): string {
    return this.groups?.desktop || this.linkedWith || this.view.pairing?.desktop || "";
  }

  /** How many messages of a group are new to the person. */
  unread(group: { id: string; unread: number; last: number | null }): number {
    return (this.read.get(group.id) ?? 0) >= (group.last ?? 0) ? 0 : group.unread;
  }

  get unreadTotal(): number {
    return (this.groups?.groups ?? []).reduce((sum, group) => sum + this.unread(group), 0);
  }

  /** Opens a place that the user chose. From there, Back leads to the list of groups. */
  go(place: Place): void {
    if (place.is === "groups" || followsList()) return this.#replace(place);
    history.replaceState({ is: "groups" } satisfies Entry, "");
    history.pushState({ ...place, followsList: true } satisfies Entry, "");
    this.#show(place);
  }

  /** Goes to the list of groups. */
  back(): void {
    if (this.place.is === "groups") return;
    if (followsList()) history.back();
    else this.#replace({ is: "groups" });
  }

  /** Reads the store again. */
  refresh(): void {
    void this.#read();
  }

  /** Adds no history entry, so the phone's Back button leaves a page that opened a place by itself. */
  #replace(place: Place): void {
    history.replaceState({ ...place, followsList: followsList() } satisfies Entry, "");
    this.#show(place);
  }

  /** Opens the group of a notification, or else a share that waits. */
  async #follow(target: Target | null): Promise<void> {
    const isLinked = this.linkedWith !== null;
    await (isLinked ? this.shares.refresh() : this.shares.erase());
    if (target?.is === "group") return this.#replace(target);
    if (target !== null && target.outcome !== "stored") this.shares.setRefusal(target.outcome);
    else if (target !== null && !isLinked) this.shares.setRefusal("unpaired");
    if (this.shares.newest !== null) this.#replace({ is: "share" });
  }

  #openOnlyGroup(): void {
    if (!this.#isArriving || this.groups === null) return;
    this.#isArriving = false;
    const [only, second] = this.groups.groups;
    if (only !== undefined && second === undefined && this.place.is === "groups") this.#replace({ is: "group", group: only.id });
  }

  /** Neither the place nor a share carries over to another link. */
  #handleLinkChange(): void {
    this.#isArriving = true;
    this.#replace({ is: "groups" });
    void this.shares.erase();
  }

  #handleTransient(body: Transient): void {
    if (body.type === "textPart") this.textListeners.forEach((listener) => listener(body));
    else if (this.place.is === "phone") this.notifications?.setNote(body.outcome);
  }

  #show(place: Place): void {
    this.#asked.clear();
    this.transfers?.thumbnails.clear();
    this.#update({ place, messages: [], messagesOf: null, isWelcome: this.isWelcome && place.is === "groups" });
    void this.#read();
  }

  #handleView(view: PhoneView): void {
    const isWelcome = this.isWelcome || (this.view.mode === "pairing" && view.mode === "link");
    this.#update({ view, isWelcome, isBeginning: false });
    this.upkeep?.handleView(view);
  }

  #listen(client: PhoneClient): void {
    history.replaceState({ is: "groups" }, "");
    addEventListener("popstate", ({ state }) => {
      // A code that is opened here is no way back.
      if (location.hash === "") this.#show((state as Place | null) ?? { is: "groups" });
    });
    const tellVisible = (): void => {
      client.handleVisible(document.visibilityState === "visible");
      this.transfers?.wake();
      if (this.stage === "ready") void this.shares.refresh();
      void this.#read();
    };
    document.addEventListener("visibilitychange", tellVisible);
    // The camera may have given way to the page while that was opening.
    tellVisible();
    this.isOnline = navigator.onLine;
    addEventListener("online", () => {
      this.#update({ isOnline: true });
      client.handleOnline();
      this.transfers?.wake();
      void this.#read();
    });
    // A window beside this one may have changed a draft.
    addEventListener("focus", () => void this.#read());
    addEventListener("offline", () => this.#update({ isOnline: false }));
  }

  /** Reads anew what is stored; what changes meanwhile is read after that. */
  async #read(): Promise<void> {
    this.#isStale = true;
    if (this.#store !== null) await (this.#reading ??= this.#readWhileStale(this.#store));
  }

  async #readWhileStale(store: PhoneStore): Promise<void> {
    try {
      while (this.#isStale) {
        this.#isStale = false;
        await this.#readAll(store);
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#reading = null;
    }
  }

  async #readAll(store: PhoneStore): Promise<void> {
    const { place, upkeep } = this;
    const [{ groups, texts, farewell, linkedWith, mailbox }] = await Promise.all([store.overview(), this.drafts.refresh()]);
    const last = (await Promise.all((groups?.groups ?? []).map(({ id }) => store.newest(id)))).filter((message) => message !== null);
    if (linkedWith !== null) await upkeep?.run(last.map(({ group }) => group));
    const newest = new Map(upkeep?.shown(last).map((message) => [message.group, message]));
    const messages = upkeep?.shown(place.is === "group" ? await store.messages(place.group) : []) ?? [];
    if (linkedWith !== null) persistStorage();
    if (this.stage === "ready") greet(this.newest, newest);
    void this.transfers?.refresh();
    const isSameLink = isEqual(mailbox ?? new Uint8Array(), this.mailbox ?? new Uint8Array());
    this.#update({ groups, texts, farewell, linkedWith, newest, mailbox, ...(place === this.place ? { messages, messagesOf: place.is === "group" ? place.group : null } : {}) });
    if (this.stage === "ready") {
      if (!isSameLink) this.#handleLinkChange();
      this.#openOnlyGroup();
    }
    await this.notifications?.refresh();
  }

  #fail(error: unknown): void {
    this.#update({ stage: isQuotaError(error) ? "full" : "broken" });
  }

  #update(fields: Partial<Phone>): void {
    Object.assign(this, fields);
    this.onchange();
  }
}
