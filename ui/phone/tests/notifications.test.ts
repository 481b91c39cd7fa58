// Notifications in Chromium. It can subscribe only at Google's service, so the subscription is a
// stand-in, and pushes are delivered through the DevTools protocol.

import { createECDH } from "node:crypto";
import type { Page, Worker } from "playwright-core";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import type { Subscription } from "../src/notifications/feed";
import { Desktop } from "./desktop";
import { holds } from "./looks";
import { message } from "./messages";
import { HOST, installed, sees, TestPhone } from "./page";
import { type Relay, startRelay } from "./relay";
import { TlsProxy } from "./tls_proxy";

/** Globals of the service worker. */
declare const registration: ServiceWorkerRegistration;
declare const ExtendableEvent: new (type: string) => Event;
declare const NotificationEvent: new (type: string, init: object) => Event;

const ON = { type: "notifications", push: true, ntfy: false, trouble: null } as const;
let relay: Relay;
let proxy: TlsProxy;
let phone: TestPhone;
let desktop: Desktop;
let page: Page;

/** Runs in the page. As on iOS, the first subscription has to be made within a tap. */
function replacePushService(): void {
  if (!("PushManager" in window)) return;
  const current = (): PushSubscription | null => {
    const endpoint = localStorage.getItem("endpoint");
    const unsubscribe = (): void => localStorage.removeItem("endpoint");
    return endpoint === null
      ? null
      : ({
          endpoint,
          unsubscribe,
          getKey: (name: string) => new TextEncoder().encode(name),
        } as unknown as PushSubscription);
  };
  PushManager.prototype.getSubscription = () => Promise.resolve(current());
  PushManager.prototype.subscribe = () => {
    const count = Number(localStorage.getItem("count"));
    if (count === 0 && window.event?.type !== "click") return Promise.reject(new Error("outside a tap"));
    localStorage.setItem("count", String(count + 1));
    localStorage.setItem("endpoint", `https://push.invalid/${count + 1}`);
    return Promise.resolve(current() as PushSubscription);
  };
}

beforeAll(async () => {
  relay = await startRelay();
  proxy = new TlsProxy(relay.port);
  await proxy.start();
});

beforeEach(async () => {
  phone = await TestPhone.openWhole(proxy.port);
  await phone.context.addInitScript(replacePushService);
  await phone.context.grantPermissions(["notifications"]);
  desktop = new Desktop(relay.base);
  page = await installed(await phone.pair(desktop));
  await desktop.tellGroups(["Home", "Work"]);
  await page.getByTestId("notifications-offer").waitFor();
});

afterEach(async () => {
  await phone.close();
  expect(phone.complaints).toEqual([]);
});

afterAll(async () => {
  await proxy.stop();
  await relay.close();
});

const heard = async (): Promise<Subscription | null> => (await desktop.hearBody("push")).subscription;
const endpoint = (): Promise<string | null> => page.evaluate(() => localStorage.getItem("endpoint"));
const worker = (): Worker => phone.context.serviceWorkers().find((one) => one.url().startsWith(phone.url)) as Worker;

async function tap(...tests: string[]): Promise<void> {
  for (const test of tests) await page.getByTestId(test).click();
}

async function turnOn(): Promise<Subscription | null> {
  await tap("offer-on");
  const subscription = await heard();
  await desktop.tell(ON);
  await page.locator("[data-state=on]").waitFor();
  return subscription;
}

function shown(): Promise<string[]> {
  return worker().evaluate(async () =>
    (await registration.getNotifications()).map(({ title, body }) => `${title}: ${body}`).sort(),
  );
}

/** Resolves once the worker has shown it: Chromium forgets a notification that is listed too early. */
async function push(data: string): Promise<void> {
  const session = await phone.context.newCDPSession(phone.context.pages()[0] as Page);
  const registrationId = await new Promise<string>((resolve) => {
    session.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
      for (const one of registrations) if (one.scopeURL === phone.url) resolve(one.registrationId);
    });
    void session.send("ServiceWorker.enable");
  });
  const watch = await worker().evaluateHandle(() => ({
    shown: new Promise((resolve) => {
      const show = registration.showNotification.bind(registration);
      registration.showNotification = (...args) => show(...args).then(resolve);
    }),
  }));
  await session.send("ServiceWorker.deliverPushMessage", { origin: new URL(phone.url).origin, registrationId, data });
  await watch.evaluate((watched) => watched.shown);
}

function payload(group: string, body: string): string {
  const notification = { title: group, body, navigate: `${phone.url}#group=${group}`, tag: group, lang: "en" };
  return JSON.stringify({ web_push: 8030, notification }).padEnd(1_000);
}

it("a tap subscribes, and the computer learns of every setting, each start, and the end", async () => {
  expect(await endpoint()).toBeNull();
  await holds(page, "notifications-offer");
  const first = await turnOn();
  expect(first).toMatchObject({
    endpoint: "https://push.invalid/1",
    auth: "YXV0aA",
    page: phone.url,
    show: "names",
    language: "en",
    muted: [],
  });
  const key = createECDH("prime256v1");
  key.setPrivateKey(first?.vapidSecret ?? "", "base64url");
  expect(key.getPublicKey("base64url")).toBe(first?.vapidPublic);

  await tap("notifications-test");
  await desktop.hearBody("testPush");
  await desktop.tell({ type: "pushTested", outcome: "unreachable" });
  await sees(page, "notifications-note", "Study can’t reach the push service");
  await holds(page, "notifications");

  await page.getByTestId("notifications-show").selectOption("text");
  expect((await heard())?.show).toBe("text");
  await page.getByTestId("notifications-group").nth(1).uncheck();
  expect((await heard())?.muted).toEqual(["Work"]);
  await page.getByTestId("language").selectOption("de");
  expect((await heard())?.language).toBe("de");
  await holds(page, "notifications-de");
  await page.reload();
  expect(await heard()).toEqual({ ...first, show: "text", muted: ["Work"], language: "de" });

  await tap("this-phone", "notifications-off");
  expect(await heard()).toBeNull();
  await expect.poll(endpoint).toBeNull();
  await tap("notifications-on");
  expect((await heard())?.vapidSecret).not.toBe(first?.vapidSecret);
});

it("a push shows with the page closed, a tap opens its group, and unpairing leaves nothing", async () => {
  await turnOn();
  await page.close();
  for (const data of [payload("Home", "one"), payload("Home", "two"), payload("Work", "three"), "damaged"])
    await push(data);
  await expect.poll(shown).toEqual(["Home: two", "Sealpost: ", "Work: three"]);

  page = await phone.tab(`${phone.url}#group=Home`);
  await sees(page, "conversation", "Home");
  await expect.poll(shown).toEqual(["Sealpost: ", "Work: three"]);
  await worker().evaluate(async () => {
    const [notification] = await registration.getNotifications({ tag: "Work" });
    dispatchEvent(new NotificationEvent("notificationclick", { notification }));
  });
  await sees(page, "conversation", "Work");

  await push(payload("Home", "four"));
  await desktop.tellGroups(["Work"]);
  await expect.poll(shown).toEqual(["Sealpost: "]);
  await tap("back", "this-phone", "unpair", "unpair-confirm");
  await expect.poll(async () => [await shown(), await endpoint()]).toEqual([[], null]);
});

it("a subscription that changes with the page closed asks for a visit, which reports the new one", async () => {
  await turnOn();
  await page.evaluate(() => localStorage.setItem("endpoint", "https://push.invalid/replaced"));
  await page.close();
  await worker().evaluate(
    () =>
      new Promise((resolve) => {
        const event = Object.assign(new ExtendableEvent("pushsubscriptionchange"), { waitUntil: resolve });
        dispatchEvent(event);
      }),
  );
  await expect.poll(shown).toEqual(["Sealpost: Open Sealpost to keep getting notifications."]);
  page = await phone.tab(phone.url);
  expect((await heard())?.endpoint).toBe("https://push.invalid/replaced");
  await expect.poll(shown).toEqual([]);
});

it("messages are reported as seen only while the computer notifies and the page is visible", async () => {
  const arrive = async (position: number): Promise<void> => {
    desktop.messages.push(message(position, `Number ${position}`));
    await desktop.tellTail("Home");
    await sees(page, "group", `Number ${position}`);
  };
  // Without the event, the link goes on fetching, as it does for a request that is under way.
  const setVisibility = (state: string): Promise<void> =>
    page.evaluate(
      (value) => void Object.defineProperty(document, "visibilityState", { value, configurable: true }),
      state,
    );
  await arrive(1);
  await arrive(2);
  await desktop.tell({ ...ON, push: false, ntfy: true });
  expect(await desktop.hearBody("seen")).toMatchObject({ group: "Home", position: 2 });
  await setVisibility("hidden");
  await arrive(3);
  await arrive(4);
  await setVisibility("visible");
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  expect((await desktop.hearBody("seen")).position).toBe(4);
  // A return to the page is reported even if nothing is new.
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  expect(await desktop.hearBody("seen")).toMatchObject({ group: "Home", position: 4 });
});

it("a refusal is shown with the service's answer as text, and Android gets a link to the ntfy topic", async () => {
  await page.addInitScript(() => Object.defineProperty(navigator, "userAgent", { value: "Android" }));
  await page.reload();
  const ntfy = { ntfy: true, ntfyTopic: "https://ntfy.example/topic", ntfyAnswer: `403 (<b>${"x".repeat(150)}</b>)` };
  await desktop.tell({ ...ON, ...ntfy, push: false, trouble: "refused" });
  await tap("this-phone");
  await sees(page, "notifications-note", "The ntfy server answered with status 403 (<b>xx");
  expect(await page.getByTestId("ntfy-link").getAttribute("href")).toBe("ntfy://ntfy.example/topic");
  await holds(page, "notifications-refused");
});

itFull("a subscription that is gone is renewed once for each start", async () => {
  await turnOn();
  await desktop.tell({ ...ON, push: false, trouble: "gone" });
  expect((await heard())?.endpoint).toBe("https://push.invalid/2");
  await desktop.tell({ ...ON, push: false, trouble: "gone" });
  await sees(page, "notifications-note", "no working subscription");
  expect(await endpoint()).toBe("https://push.invalid/2");
  await page.reload();
  expect((await heard())?.endpoint).toBe("https://push.invalid/3");
});

itFull("the page says what keeps notifications off", async () => {
  const says = async (words: string): Promise<void> => {
    await page.reload();
    await tap("this-phone");
    await sees(page, "notifications", words);
    expect(await page.getByTestId("notifications-on").count()).toBe(0);
  };
  await tap("offer-dismiss");
  await page.getByTestId("notifications-offer").waitFor({ state: "detached" });
  await page.evaluate(() => void (PushManager.prototype.subscribe = () => Promise.reject(new Error("no service"))));
  await tap("this-phone", "notifications-on");
  await sees(page, "notifications-note", "The browser couldn’t");
  await page.addInitScript(() => Object.defineProperty(Notification, "permission", { value: "denied" }));
  await says("blocked for this page");
  await page.addInitScript(() => Reflect.deleteProperty(window, "PushManager"));
  await says("This browser has no push");
  await page.addInitScript(() => Object.defineProperty(navigator, "userAgent", { value: "iPhone" }));
  await says("only from the home screen");
  expect(await page.locator("link[rel=manifest]").getAttribute("href")).toBe("p/page.webmanifest");
  page = await phone.pair(new Desktop(relay.base), `http://${HOST}:${relay.port}/p`);
  await says("only over HTTPS");
});
