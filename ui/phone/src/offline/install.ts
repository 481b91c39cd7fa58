// What the page does only over HTTPS: it installs its service worker, links its manifest and asks for
// persistent storage.

import { isIos } from "../device";
import { h } from "../dom";
import type { WorkerMessage } from "./push";

/** Whether the page came from a server or a computer's front end. The app itself serves plain HTTP. */
export const isHttps = globalThis.location?.protocol === "https:";

/** How long a reload waits for a newer version. */
const UPDATE_WAIT_MS = 5_000;

let registration: ServiceWorkerRegistration | null = null;
let hasAskedToPersist = false;

/** The page's URL, without a query or fragment. */
export function pageUrl(): string {
  return location.origin + location.pathname;
}

/**
 * Installs the worker, and looks for a newer one whenever the page is shown or gets a network.
 * `onopen` gets the fragment of a notification that was tapped.
 */
export function installWorker(onopen: (fragment: string) => void): void {
  if (!isHttps) return;
  const hasWorkers = "serviceWorker" in navigator;
  // Other browsers wait for the worker: an app installed from this manifest has no share target.
  if (isIos() || !hasWorkers) linkManifest("page");
  if (!hasWorkers) return;
  navigator.serviceWorker.onmessage = ({ data }: MessageEvent<WorkerMessage>) => {
    if (data.is === "open") onopen(data.fragment);
    if (data.is === "takesShares" && !isIos()) linkManifest("share");
  };
  askAboutShares(navigator.serviceWorker.controller);
  const refresh = (): void => void (document.visibilityState === "visible" && update());
  refresh();
  document.addEventListener("visibilitychange", refresh);
  addEventListener("online", refresh);
}

/** Asks the browser not to evict the link and the unsent messages. Some browsers ask the user. */
export function persistStorage(): void {
  if (!isHttps || hasAskedToPersist) return;
  hasAskedToPersist = true;
  navigator.storage?.persist?.().catch(() => {});
}

/** Reloads into the newest version. A plain reload would get the cached one. */
export async function reloadPage(): Promise<void> {
  if (registration !== null) {
    await Promise.race([update(), new Promise((resolve) => setTimeout(resolve, UPDATE_WAIT_MS))]);
  }
  location.reload();
}

/** Resolves once the server's version is active, or can't be had. */
async function update(): Promise<void> {
  try {
    // A registration whose first installation failed is gone, so it is repeated each time.
    registration = await navigator.serviceWorker.register("p/worker.js", { scope: "p" });
    if (registration.installing === null) await registration.update();
    const worker = registration.installing ?? registration.waiting;
    while (worker !== null && worker.state !== "activated" && worker.state !== "redundant") {
      await new Promise((resolve) => worker.addEventListener("statechange", resolve, { once: true }));
    }
  } catch {
    // The phone is offline, or the browser allows no worker. The page works without one.
  }
  askAboutShares(registration?.active ?? null);
}

/** An older worker doesn't answer. It would let a share reach the server unsealed. */
function askAboutShares(worker: ServiceWorker | null): void {
  worker?.postMessage("shares");
}

function linkManifest(name: "page" | "share"): void {
  if (document.querySelector("link[rel=manifest]") !== null) return;
  document.head.append(h("link", { rel: "manifest", href: `p/${name}.webmanifest` }));
}
