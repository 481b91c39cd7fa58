// Chromium subscribes only with Google, so the test holds the subscription and decrypts for it.

import { createDecipheriv, createECDH, hkdfSync, randomBytes } from "node:crypto";
import type { BrowserContext, Page } from "playwright-core";
import type { PushServer } from "./push_server";

declare function createEndpoint(vapidKey: number[]): Promise<string>;

export class ChromiumPush {
  readonly #key = createECDH("prime256v1");
  readonly #publicKey = this.#key.generateKeys();
  readonly #auth = randomBytes(16);

  /** Makes the pages of `context` subscribe with `server`. */
  async install(context: BrowserContext, server: PushServer): Promise<void> {
    await context.exposeFunction("createEndpoint", (key: number[]) => server.subscribe(Buffer.from(key)));
    const keys = { p256dh: [...this.#publicKey], auth: [...this.#auth] };
    await context.addInitScript((keys) => {
      if (!isSecureContext) return;
      let subscription: PushSubscription | null = null;
      PushManager.prototype.getSubscription = () => Promise.resolve(subscription);
      PushManager.prototype.subscribe = async (options) => {
        const endpoint = await createEndpoint([...(options?.applicationServerKey as Uint8Array)]);
        const getKey = (name: PushEncryptionKeyName): ArrayBuffer => new Uint8Array(keys[name]).buffer;
        subscription = { endpoint, getKey } as PushSubscription;
        return subscription;
      };
    }, keys);
  }

  /** Decrypts a message as in RFC 8291, and removes its padding. */
  decrypt(body: Buffer): string {
    const [salt, sender, record] = [body.subarray(0, 16), body.subarray(21, 86), body.subarray(86)];
    const info = Buffer.concat([Buffer.from("WebPush: info\0"), this.#publicKey, sender]);
    const secret = Buffer.from(hkdfSync("sha256", this.#key.computeSecret(sender), this.#auth, info, 32));
    const derive = (label: string, length: number): Buffer =>
      Buffer.from(hkdfSync("sha256", secret, salt, `Content-Encoding: ${label}\0`, length));
    const cipher = createDecipheriv("aes-128-gcm", derive("aes128gcm", 16), derive("nonce", 12));
    cipher.setAuthTag(record.subarray(-16));
    const padded = Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()]);
    return padded.toString("utf8", 0, padded.lastIndexOf(2));
  }
}

/** Passes a payload to the service worker of `origin`, and returns the notification that Chromium displays. */
export async function deliver(blank: Page, origin: string, data: string): Promise<Record<string, string>> {
  const devTools = await blank.context().newCDPSession(blank);
  const registered = new Promise<string>((resolve) => {
    devTools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
      for (const { scopeURL, registrationId } of registrations)
        if (scopeURL.startsWith(origin)) resolve(registrationId);
    });
  });
  const displayed = new Promise<{ key: string; value: string }[]>((resolve) => {
    devTools.on("BackgroundService.backgroundServiceEventReceived", ({ backgroundServiceEvent: event }) => {
      if (event.eventName === "Notification displayed") resolve(event.eventMetadata);
    });
  });
  await devTools.send("BackgroundService.setRecording", { service: "notifications", shouldRecord: true });
  await devTools.send("BackgroundService.startObserving", { service: "notifications" });
  await devTools.send("ServiceWorker.enable");
  await devTools.send("ServiceWorker.deliverPushMessage", { origin, registrationId: await registered, data });
  return Object.fromEntries((await displayed).map(({ key, value }) => [key.toLowerCase(), value]));
}
