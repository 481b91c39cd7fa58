// Keeps the user's choice, the browser's subscription and the computer's copy of it in agreement.
// The computer decides what to notify about; the page only reports what the user has seen.

import { currentLanguage } from "../../../src/text";
import { pageUrl } from "../offline/install";
import type { Phone } from "../phone";
import { addressOf, findObstacle, generateKeys, type Obstacle, subscribe } from "./browser";
import type { Outcome, Subscription } from "./feed";
import { DEFAULT_RECORD, type NotificationRecord, type NotificationStore, type VapidKeys } from "./store";

/** All tabs share one subscription, so they change it in turn. */
const LOCK = "sealpost-push";

/** It is `pending` until the computer has confirmed the subscription. */
export type NotificationState = Obstacle | "denied" | "off" | "pending" | "on";

export type Note = Outcome | "testing" | "notPermitted" | "browserFailed";

export class Notifications {
  record = DEFAULT_RECORD;
  /** The result of what the user did last. */
  note: Note | null = null;
  #registration: ServiceWorkerRegistration | null = null;
  /** Generated beforehand, because iOS lets a page subscribe only within the tap. */
  #nextKeys: VapidKeys | null = null;
  #isSubscribing = false;
  #hasRenewed = false;
  /** The circumstances of the last reconciliation, as JSON. */
  #reconciled = "";
  /** The subscription that this tab queued last, as JSON. */
  #queued = "";
  /** The ids of the groups at the last refresh. */
  #groups: string[] = [];
  /** Whether the computer has been told that the page is on the screen, since it was last hidden. */
  #hasReportedLook = false;

  /** `ondata` makes the page read its store again, and then call `refresh`. */
  constructor(
    private readonly phone: Phone,
    private readonly store: NotificationStore,
    private readonly ondata: () => void,
  ) {
    document.addEventListener("visibilitychange", () => (this.#hasReportedLook = false));
    if (findObstacle() !== null) return;
    void navigator.serviceWorker.ready.then((registration) => {
      this.#registration = registration;
      ondata();
    });
  }

  get state(): NotificationState {
    const obstacle = findObstacle();
    if (obstacle !== null) return obstacle;
    if (Notification.permission === "denied") return "denied";
    if (this.record.keys === null) return "off";
    return this.record.status?.push === true ? "on" : "pending";
  }

  get canTurnOn(): boolean {
    return this.state === "off" && this.phone.groups !== null && this.#nextKeys !== null && !this.#isSubscribing;
  }

  /** Must be called directly from a tap's handler. */
  turnOn(): void {
    const [manager, keys] = [this.#registration?.pushManager, this.#nextKeys];
    if (manager === undefined || keys === null || this.#isSubscribing) return;
    const subscribing = subscribe(manager, keys);
    this.#isSubscribing = true;
    this.setNote(null);
    void this.#locked(async () => {
      const subscription = await subscribing;
      [this.#isSubscribing, this.#nextKeys, this.#reconciled] = [false, null, ""];
      if (subscription === null) this.note = Notification.permission === "granted" ? "browserFailed" : "notPermitted";
      else await this.store.update({ keys, isDeclined: false, ...withoutGone(this.record) });
    });
  }

  /** Also dismisses the offer. */
  turnOff(): void {
    this.change({ keys: null, isDeclined: true });
  }

  change(fields: Partial<NotificationRecord>): void {
    this.note = null;
    this.store.update(fields).then(this.ondata, () => this.setNote("browserFailed"));
  }

  test(): void {
    this.setNote("testing");
    void this.phone.ask({ type: "testPush" });
  }

  setNote(note: Note | null): void {
    this.note = note;
    this.phone.onchange();
  }

  /** To be called whenever the page has read its store. Rejects if the store fails. */
  async refresh(): Promise<void> {
    const { phone } = this;
    this.record = await this.store.read();
    phone.onchange();
    const isVisible = document.visibilityState === "visible";
    if (isVisible) await this.#reportSeen();
    const registration = this.#registration;
    if (registration === null) return;
    this.#closeStale(registration, isVisible).catch(() => {});
    const circumstances = JSON.stringify([
      { ...this.record, seen: null },
      this.state,
      currentLanguage(),
      isVisible,
      phone.isOnline,
    ]);
    if (circumstances === this.#reconciled) return;
    this.#reconciled = circumstances;
    void this.#locked(() => this.#reconcile(registration.pushManager));
  }

  async #reportSeen(): Promise<void> {
    const { status, seen: before } = this.record;
    if (status === null || !(status.push || status.ntfy)) return;
    const { groups, newest } = this.phone;
    const seen = new Map(
      groups?.groups.map(({ id, last }) => [id, Math.max(last ?? 0, newest.get(id)?.position ?? 0)]),
    );
    const fresh = [...seen].filter(([group, position]) => position > (before.get(group) ?? 0));
    // The computer backs off until it gets a report, also if the messages have been deleted since.
    if (fresh.length === 0 && !this.#hasReportedLook) fresh.push(...[...seen].slice(0, 1));
    this.#hasReportedLook ||= fresh.length > 0;
    for (const [group, position] of fresh) await this.phone.ask({ type: "seen", group, position });
    if (fresh.length > 0) await this.store.update({ seen });
  }

  /** Closes the notifications of the open group and of groups that have left, and the request to open the page. */
  async #closeStale(registration: ServiceWorkerRegistration, isVisible: boolean): Promise<void> {
    const { place, groups, linkedWith } = this.phone;
    const gone = this.#groups.filter((id) => groups?.groups.some((group) => group.id === id) !== true);
    this.#groups = groups?.groups.map(({ id }) => id) ?? [];
    const tags = isVisible && place.is === "group" ? [...gone, place.group] : gone;
    for (const shown of await registration.getNotifications()) {
      if (linkedWith === null || tags.includes(shown.tag) || (isVisible && shown.tag === "renewal")) shown.close();
    }
  }

  async #reconcile(manager: PushManager): Promise<void> {
    const record = await this.store.read();
    const { keys, show, muted, status } = record;
    if (keys === null) {
      if (status?.push === true || this.#queued !== "") await this.#queue(null);
      if (!this.#isSubscribing) await (await manager.getSubscription())?.unsubscribe();
      this.#nextKeys ??= await generateKeys();
      return;
    }
    if (status?.trouble === "gone") {
      if (this.#hasRenewed) return;
      this.#hasRenewed = true;
      await (await manager.getSubscription())?.unsubscribe();
      await this.store.update(withoutGone(record));
    }
    const isPermitted = Notification.permission === "granted";
    const subscription = (await manager.getSubscription()) ?? (isPermitted ? await subscribe(manager, keys) : null);
    if (subscription !== null)
      await this.#queue({
        ...addressOf(subscription),
        ...keys,
        page: pageUrl(),
        show,
        language: currentLanguage(),
        muted,
      });
    // The offer then returns, so the user learns that notifications have stopped.
    else if (this.phone.isOnline) await this.store.update({ keys: null });
  }

  async #queue(subscription: Subscription | null): Promise<void> {
    const json = JSON.stringify(subscription);
    if (json === this.#queued || this.phone.groups === null) return;
    if (await this.phone.ask({ type: "push", subscription })) this.#queued = json;
  }

  async #locked(work: () => Promise<void>): Promise<void> {
    await navigator.locks.request(LOCK, work).catch(() => (this.note = "browserFailed"));
    this.ondata();
  }
}

/** The report that a subscription is gone doesn't apply to its successor. */
function withoutGone({ status }: NotificationRecord): Partial<NotificationRecord> {
  return status?.trouble === "gone" ? { status: { ...status, trouble: null } } : {};
}
