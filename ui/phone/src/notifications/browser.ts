// The browser's side of Web Push: whether it is available, the VAPID key, and the subscription.

import { isIos, isStandalone } from "../device";
import { fromBase64url, toBase64url } from "../link/bytes";
import { isHttps } from "../offline/install";
import type { Subscription } from "./feed";
import type { VapidKeys } from "./store";

export type Obstacle = "needsHttps" | "needsHomeScreen" | "unsupported";

/** Why this page can't have notifications, whatever the user permits. */
export function findObstacle(): Obstacle | null {
  if (!isHttps) return "needsHttps";
  if ("serviceWorker" in navigator && "PushManager" in window && "Notification" in window) return null;
  return isIos() && !isStandalone() ? "needsHomeScreen" : "unsupported";
}

/** Each phone has its own key (RFC 8292), so the key doesn't link a computer's phones. */
export async function generateKeys(): Promise<VapidKeys> {
  const { subtle } = crypto;
  const { privateKey, publicKey } = await subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, true, [
    "sign",
    "verify",
  ]);
  const { d: vapidSecret = "" } = await subtle.exportKey("jwk", privateKey);
  return { vapidSecret, vapidPublic: encode(await subtle.exportKey("raw", publicKey)) };
}

/** Asks for permission if necessary. Null if the user or the push service refuses. */
export function subscribe(manager: PushManager, { vapidPublic }: VapidKeys): Promise<PushSubscription | null> {
  const applicationServerKey = new Uint8Array(fromBase64url(vapidPublic) ?? []);
  return manager.subscribe({ userVisibleOnly: true, applicationServerKey }).catch(() => null);
}

export function addressOf(subscription: PushSubscription): Pick<Subscription, "endpoint" | "p256dh" | "auth"> {
  return {
    endpoint: subscription.endpoint,
    p256dh: encode(subscription.getKey("p256dh")),
    auth: encode(subscription.getKey("auth")),
  };
}

function encode(bytes: ArrayBuffer | null): string {
  return bytes === null ? "" : toBase64url(new Uint8Array(bytes));
}
