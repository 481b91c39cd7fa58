// What the window shows: the newest view of the app, the place the person is at, and
// what the person has begun to write. Owns no rule of pairing or delivery; whatever can
// be asked of the app is asked of it.

import { tick, untrack } from "svelte";
import { SvelteMap } from "svelte/reactivity";
import { Choices } from "./addressing/choices.svelte";
import { type Api, asAppError } from "./api";
import type { AppError, AppView, FileDrag, GroupView, MessagesChanged, RelayTestView, StandInOffer } from "./bindings";
import { Parcel } from "./by_code/parcel.svelte";
import { Reception } from "./by_code/reception.svelte";
import { codeDetails } from "./by_code/status";
import { Composing } from "./conversation/composing.svelte";
import { arrive } from "./destination";
import { Drafts } from "./drafts";
import { Files } from "./files/files.svelte";
import { unreadCount } from "./groups";
import { Issues } from "./issues.svelte";
import { hasJustPaired } from "./joining";
import { GroupMessages } from "./messages.svelte";
import { OwnPhones } from "./own_phones";
import { type CodeTab, type PairTab, type Panel, type Place, showsCodeOf, TIGHT } from "./place";
import { Presence } from "./presence";
import { MessageSearch } from "./search.svelte";
import { Suspension } from "./suspension";

export class Desk {
  readonly api: Api;
  view = $state.raw<AppView | null>(null);
  place = $state.raw<Place>({ at: "start" });
  panel = $state<Panel | null>(null);
  /** In a narrow window: whether the list of groups is shown instead of the place. */
  isListShown = $state(false);
  /** Whether not even the app's first view could be had. */
  isBroken = $state(false);
  /** What a screen reader is told next. */
  spoken = $state("");
  /** Groups whose pairing ended well and whose person has not written yet. */
  welcome = $state.raw<ReadonlySet<string>>(new Set());
  /** A code that closed because its page was left, to be said once. */
  codeClosed = $state(false);
  /** The device's name as typed on the first screen. */
  typedName = $state<string | null>(null);
  /** The open tab of the page for sending and receiving with a code. */
  codeTab = $state<CodeTab>("send");
  /** Whether the sheet of shortcuts is open. */
  isSheetShown = $state(false);
  /** Whether the app was locked while it was open: then the keychain itself may be well. */
  isLocked = $state(false);
  /** What was refused last and has no place of its own to be shown. */
  trouble = $state.raw<AppError | null>(null);
  /** A confirmation that is shown above the composer until it is closed or its page is left. */
  notice = $state<string | null>(null);
  /** Files over the start or join page; "dropped" lasts until the join form has read them. */
  fileDrag = $state<FileDrag>("left");
  /** What the open group was asked to begin: in its members panel, or in a dialog. */
  groupAction = $state<"rename" | "timer" | "clear" | "end" | null>(null);
  /** The newest state of the last test of a relay. */
  relayTest = $state.raw<RelayTestView | null>(null);

  /** The destination from outside that was gone to last. */
  arrivedAt = $state<number | null>(null);
  /** How often something outside has led to a group, which may be the open one. */
  landings = $state(0);

  readonly files: Files;
  readonly issues: Issues;
  readonly search: MessageSearch;
  readonly drafts: Drafts;
  readonly composing: Composing;
  readonly choices: Choices;
  /** By group: a device that was admitted but gets no earlier messages, and why. */
  readonly refusedHistories = new SvelteMap<string, { name: string; error: AppError }>();
  /** By group that is being joined: the offer to stand in, and the position of its switch. */
  readonly standInOffers = new SvelteMap<string, StandInOffer & { on: boolean }>();
  readonly parcel: Parcel;
  readonly reception: Reception;
  readonly ownPhones: OwnPhones;
  readonly presence: Presence;
  readonly suspension: Suspension;
  readonly #isTight: () => boolean;
  readonly #messages = new Map<string, GroupMessages>();
  #lastGroup: string | null = null;

  /** `isTight`: whether a panel stands in the stead of the place now. */
  constructor(api: Api, isTight: () => boolean = () => matchMedia(`(${TIGHT})`).matches) {
    this.api = api;
    this.#isTight = isTight;
    this.files = new Files(this);
    this.issues = new Issues(api);
    this.search = new MessageSearch(api);
    this.drafts = new Drafts(api);
    this.composing = new Composing(api, (group, target) => this.choices.handleTarget(group, target));
    this.choices = new Choices(this);
    this.parcel = new Parcel(this);
    this.reception = new Reception(api);
    this.ownPhones = new OwnPhones(api);
    this.presence = new Presence(api);
    this.suspension = new Suspension(this);
  }

  async open(): Promise<void> {
    // Until the last page's state is back, the newest view waits here.
    const early: { view?: AppView; isOver: boolean } = { isOver: false };
    await this.api.onView((view) => (early.isOver ? this.handleView(view) : (early.view = view)));
    await this.api.onSuspend(() => void this.suspension.suspend().catch(() => undefined));
    await this.api.onMessages((change) => this.#handleMessages(change));
    await this.api.onTransfer((change) => this.files.statuses.handleTransfer(change));
    await this.api.onRelayTest((test) => (this.relayTest = test));
    await this.api.onFileDrag((drag) => this.files.handleDrag(drag));
    await this.api.onDragPosition((position) => this.files.handleDragPosition(position));
    try {
      const [first, left] = await Promise.all([this.api.view(), this.api.resume().catch(() => null)]);
      // What the app has told meanwhile is newer.
      const view = (early.view ??= first);
      if (left !== null) await this.suspension.resume(left, view);
    } catch {
      this.isBroken = early.view === undefined;
    }
    early.isOver = true;
    if (early.view !== undefined) this.handleView(early.view);
  }

  /** Whether the profile is open, with or without a group. */
  get isOpen(): boolean {
    return this.view?.screen === "ready" || this.view?.screen === "firstStart";
  }

  /** The name this device goes by, or will. */
  get deviceName(): string {
    if (this.typedName !== null) return this.typedName;
    return this.view?.deviceName || this.view?.suggestedDeviceName || "";
  }

  group(id: string | null): GroupView | null {
    return this.view?.groups.find((group) => group.id === id) ?? null;
  }

  messages(group: string): GroupMessages {
    const messages = this.#messages.get(group) ?? new GroupMessages(this.api, group);
    this.#messages.set(group, messages);
    return messages;
  }

  /** Shows a place; leaving the page of an open code closes the code. */
  go(place: Place): void {
    const left = this.place;
    this.codeClosed = false;
    this.notice = null;
    this.trouble = null;
    this.groupAction = null;
    if (left.at === "pair" && !showsCodeOf(place, left.group)) this.#closeCodes(left.group, left.tab);
    if (left.at === "byCode" && place.at !== "byCode") this.reception.forget();
    if (left.at !== "byCode" && place.at === "byCode") this.codeTab = codeDetails(this.view).taken === null ? "send" : "receive";
    if ("group" in place && place.group !== null) this.#lastGroup = place.group;
    if (left.at === "group" && (place.at !== "group" || place.group !== left.group)) this.#messages.get(left.group)?.trim();
    this.place = place;
    this.isListShown = false;
    this.#uncover();
  }

  #closeCodes(group: string | null, tab: PairTab): void {
    this.codeClosed = tab === "computer" && Boolean(this.group(group)?.pairing);
    if (group !== null) void this.api.cancelPairing({ group }).catch(() => undefined);
    // What the person has confirmed goes on wherever they are.
    if (this.view?.phones.pairing?.step !== "finishing") void this.api.cancelPhonePairing().catch(() => undefined);
  }

  /** The phone's tab starts the built-in relay, which a group on a server's relay doesn't need. */
  addDevice(group: string | null, isOnServer = this.group(group)?.relayIsHere === false): void {
    this.go({ at: "pair", group, tab: isOnServer && this.view?.relay.state !== "on" ? "computer" : "phone" });
  }

  /** Whoever goes somewhere sees where: a panel in its stead closes. */
  #uncover(): void {
    if (this.#isTight()) this.panel = null;
  }

  /** Back to the group that was open last, or to whatever there is. */
  back(): void {
    const groups = this.view?.groups ?? [];
    const last = groups.find(({ id }) => id === this.#lastGroup) ?? groups[0];
    this.go(last === undefined ? { at: "start" } : { at: "group", group: last.id });
  }

  /** Opens or closes the column at the side. */
  toggle(panel: Panel): void {
    this.panel = this.panel === panel ? null : panel;
    this.isListShown = false;
  }

  /** Closes the column at the side and goes back to the composer, or else to what opened it. */
  closePanel(): void {
    const opener = `open-${this.panel}`;
    this.panel = null;
    void tick().then(() => {
      (document.getElementById("composer") ?? document.getElementById(opener))?.focus();
    });
  }

  showRelay(): void {
    this.panel = "relay";
    this.isListShown = false;
  }

  openGroup(group: string, jumpTo?: number): void {
    this.go(jumpTo === undefined ? { at: "group", group } : { at: "group", group, jumpTo });
  }

  /** Opens the group above or below the open one. */
  openNeighbour(step: 1 | -1): void {
    const groups = this.view?.groups ?? [];
    const open = "group" in this.place ? this.place.group : null;
    const at = groups.findIndex(({ id }) => id === open);
    const next = groups[at === -1 ? 0 : (at + step + groups.length) % groups.length];
    if (next !== undefined) this.openGroup(next.id);
  }

  /** Closes the app to whoever doesn't know the passphrase, where there is one. */
  lock(): void {
    this.drafts.flush();
    void this.api.lock().catch((thrown: unknown) => (this.trouble = asAppError(thrown)));
  }

  quit(): void {
    this.drafts.flush();
    void this.api.quit().catch((thrown: unknown) => (this.trouble = asAppError(thrown)));
  }

  /** Opens an address of a message outside of this window. */
  openLink(url: string): void {
    void this.api.openLink({ url }).catch((thrown: unknown) => (this.trouble = asAppError(thrown)));
  }

  endWelcome(group: string): void {
    if (!this.welcome.has(group)) return;
    this.welcome = new Set([...this.welcome].filter((id) => id !== group));
  }

  say(text: string): void {
    // The same words twice are only spoken again if the region changes. Whoever says
    // something doesn't depend on what was said before.
    const before = untrack(() => this.spoken);
    this.spoken = before === text ? `${text}\u00a0` : text;
  }

  handleView(view: AppView): void {
    const before = this.view;
    this.view = view;
    this.choices.handleView(view);
    this.isLocked = view.screen === "keychain" && view.keychain?.kind === "locked" && (this.isLocked || before?.screen === "ready");
    for (const group of view.groups) {
      const earlier = before?.groups.find(({ id }) => id === group.id);
      if (hasJustPaired(earlier, group)) this.#handlePaired(group.id);
      else if (earlier !== undefined && unreadCount(group) > unreadCount(earlier)) this.endWelcome(group.id);
    }
    if (this.place.at === "pair" && before?.phones.pairingClosed !== "paired" && view.phones.pairingClosed === "paired") {
      if (this.place.group === null) this.go({ at: "phones" });
      else this.#handlePaired(this.place.group);
    }
    this.#keepPlaceValid(before, view);
    if (view.codes.textGiven?.step === "done" && before?.codes.textGiven?.step !== "done") this.parcel.handleDelivered();
    // Whoever stands at a locked app, or unlocks it, need not be whoever a text was for.
    if (!this.isOpen) {
      this.parcel.dropFiles();
      this.reception.forget();
      if (before?.screen !== view.screen) this.spoken = "";
    }
    if (view.screen !== "ready") this.files.sharp.clear();
    if (view.screen !== "ready") this.files.close();
    // No event reports the messages that disappeared while the groups were closed.
    else if (before !== null && before.screen !== "ready") for (const { id } of view.groups) this.#handleMessages({ group: id, from: 0 });
    if (this.search.hits.some((hit) => this.group(hit.group) === null)) this.search.type("");
    if (view.destination !== null && view.screen !== "starting") arrive(this, view.destination);
  }

  #handleMessages(change: MessagesChanged): void {
    void this.#messages.get(change.group)?.handleChanged(change.from);
    for (const part of [this.files, this.composing, this.search, this.issues]) void part.handleMessages(change);
  }

  #handlePaired(group: string): void {
    this.welcome = new Set([...this.welcome, group]);
    if (showsCodeOf(this.place, group)) this.go({ at: "group", group });
    this.codeClosed = false;
  }

  /** Leaves places whose group has gone, and opens the first group after a start. */
  #keepPlaceValid(before: AppView | null, now: AppView): void {
    const first = now.groups[0];
    const next: Place = first === undefined ? { at: "start" } : { at: "group", group: first.id };
    const hasStarted = before === null || (before.screen !== "ready" && before.screen !== "firstStart");
    // The confirmation of a restore can arrive before the restored groups.
    const isRestored = before?.screen === "firstStart" && this.notice !== null;
    if ((hasStarted || isRestored) && now.screen === "ready" && this.place.at === "start") {
      // After a lock, where the person was before it.
      const last = now.groups.find(({ id }) => id === this.#lastGroup) ?? first;
      this.place = last === undefined ? next : { at: "group", group: last.id };
      this.#lastGroup = last?.id ?? null;
    }
    const { place } = this;
    if (!("group" in place) || place.group === null) return;
    const isIn = (view: AppView | null): boolean => view?.groups.some((group) => group.id === place.group) ?? false;
    if (!isIn(before) || isIn(now)) return;
    this.place = next;
    this.#uncover();
  }
}

/** Runs something that may be refused; the refusal comes back as a value. */
export async function attempt(work: () => Promise<unknown>): Promise<AppError | null> {
  try {
    await work();
    return null;
  } catch (thrown) {
    return asAppError(thrown);
  }
}
