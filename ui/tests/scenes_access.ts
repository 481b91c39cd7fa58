// Private relays: access tokens, who uses the relay, and what a relay rejects.

import type { Page } from "playwright-core";
import type { RelayTestView } from "../src/bindings/RelayTestView";
import { at, play } from "./fixture";
import { after, dialog, enter, press, type Scene, tested } from "./scene";

export const PRIVATE_RELAY = "trueseal://38ab664bd86f77d7@private.example.org:7700";

const see = (testid: string) => (page: Page) => at(page, testid).first().waitFor();
const fill = (testid: string, text: string) => (page: Page) => at(page, testid).fill(text);
export const inviteFromOutside = after(
  press("show-relay", "fold-outside"),
  fill("outside-name", "home.example"),
  (page) => page.keyboard.press("Enter"),
  (page) => page.keyboard.press("Control+r"),
  press("pair-device", "tab-computer", "show-link", "outside-link"),
);
const startOnPrivate = after(
  press("relay-elsewhere"),
  fill("relay-address", PRIVATE_RELAY),
  press("start-group"),
  see("access-token"),
);
export const showUsers = after(press("show-relay", "show-relay-users"), see("allow-group"));
const allow = after(showUsers, press("allow-group"));
const allowed = after(allow, fill("allow-name", "Book club"), press("create-token"), see("new-token"));
const makePrivate = after(dialog(null, "show-relay", "make-private"), see("keep-devices"));
export const fullInbox = after(
  see("messages"),
  (page) => play(page, "reject", "devices", "inboxFull"),
  (page) => page.locator(".rejected").waitFor(),
);
export const waitForRemoval = (page: Page) =>
  play(page, "change", "devices", {
    waiting: [
      { member: "desktop", name: "Desktop", hasManifest: true, rejection: "inboxFull" },
      { member: "tablet", name: "Tablet", hasManifest: true, rejection: null },
      { member: "pixel", name: "Pixel 9", hasManifest: false, rejection: "rateLimited" },
    ],
  });
const pendingRemoval = after(press("show-members"), waitForRemoval, see("pending-change"));
const history = after(press("show-members", "show-history"), (page) =>
  page.locator('[data-kind="keyIgnored"]').waitFor(),
);
export const finding = (findings: Partial<RelayTestView>, failing: string | null = null) =>
  after(
    async (page) => {
      await page.evaluate(
        (found) => void Object.assign((globalThis as unknown as { sampleApp: object }).sampleApp, { findings: found }),
        findings,
      );
    },
    tested(failing),
    see("test-verdict"),
  );

export const accessScenes: Record<string, Scene> = {
  "access-start": { address: "?scene=first", go: startOnPrivate },
  "access-start-german": { address: "?scene=first&lang=de", go: startOnPrivate },
  "access-change": {
    address: "",
    go: after(
      dialog(null, "show-relay", "fold-server", "change-relay"),
      fill("relay-address", PRIVATE_RELAY),
      press("save-relay"),
      see("access-token"),
    ),
  },
  "access-revoked": { address: "?scene=rejected:tokenUnknown", go: see("access-rejected") },
  "access-not-registered-german": { address: "?scene=rejected:notRegistered&lang=de", go: press("show-relay") },
  "access-token-unknown": {
    address: "?scene=rejected:deviceQuota",
    go: after(press("fix-access"), fill("access-token", "spa1_old"), press("save-token"), see("error")),
  },
  "reach-outside": {
    address: "?scene=reach",
    tall: 1_900,
    go: after(
      press("show-relay", "fold-outside", "outside-switch"),
      see("outside-address"),
      fill("outside-name", "home.example"),
    ),
  },
  "reach-outside-link": { address: "?scene=reach", isVariant: true, go: inviteFromOutside },
  "reach-carrier-nat-german": {
    address: "?scene=reach:carrier-nat&lang=de",
    tall: 2_200,
    go: after(press("show-relay"), see("outside-retry")),
  },
  "reach-proxy-down": { address: "?scene=reach:proxy", go: see("relay-advice") },
  "reach-proxy-invalid": {
    address: "?scene=reach:proxy",
    go: after(press("settings"), fill("proxy-url", "tor"), press("proxy-use"), see("error")),
  },
  "access-users": { address: "", gate: "light", go: showUsers },
  "access-users-german": { address: "?lang=de", go: showUsers },
  "access-users-open": { address: "?scene=relay-open", isVariant: true, go: showUsers },
  "access-allow": { address: "", go: allow },
  "access-allowed": { address: "", go: allowed },
  "access-allowed-german": { address: "?lang=de", go: allowed },
  "access-revoke": { address: "", go: after(showUsers, press("revoke-group")) },
  "access-offer": { address: "?scene=relay-open", tall: 1_100, go: press("show-relay") },
  "access-make-private": { address: "?scene=relay-open", go: makePrivate },
  "access-make-private-german": { address: "?scene=relay-open&lang=de", go: makePrivate },
  "access-relay-full": { address: "?scene=relay-full", tall: 1_100, go: press("show-relay") },
  "access-inboxes-full-german": { address: "?scene=relay-full:inboxes&lang=de", tall: 1_100, go: press("show-relay") },
  "access-message-waits": { address: "", go: fullInbox },
  "access-message-detail-german": {
    address: "?lang=de",
    go: after(fullInbox, (page) => page.locator(".rejected").click()),
  },
  "access-join-waits": {
    address: "?scene=join-wait:sending",
    go: after(
      (page) =>
        play(page, "change", "joining", {
          waiting: [{ member: "admitter", name: "", hasManifest: false, rejection: "relayFull" }],
        }),
      see("join-rejected"),
    ),
  },
  "access-removal-waits": { address: "", go: pendingRemoval },
  "access-removal-waits-german": { address: "?lang=de", go: pendingRemoval },
  "access-history-german": { address: "?lang=de", go: history },
  "access-test-private": { address: "", isVariant: true, go: finding({ isPrivate: true }) },
  "access-test-obstacle": {
    address: "",
    go: finding({ isPrivate: true, obstacle: { rejection: "inboxFull", name: "Desktop" } }),
  },
  "access-upstream-token": { address: "", isVariant: true, go: enter("upstream-token") },
};
