// The whole Chromium with a profile: neither the headless shell nor a private window installs or notifies.

import { type BrowserContext, chromium } from "playwright-core";
import { findChromium } from "../../tests/browser";
import { TRUST_OPTION } from "./tls_proxy";

/** Names under `.test` lead to the loopback interface, and no other host can be reached. */
const RESOLVER_OPTION = "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";

export function launchWhole(): Promise<BrowserContext> {
  return chromium.launchPersistentContext("", {
    executablePath: findChromium(),
    args: ["--no-sandbox", "--disable-gpu", "--no-proxy-server", TRUST_OPTION, RESOLVER_OPTION],
    viewport: { width: 390, height: 780 },
    locale: "en-GB",
    reducedMotion: "reduce",
  });
}
