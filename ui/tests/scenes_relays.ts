// A group with several relays: standing in, the list, and removing a member that runs one.

import type { Page } from "playwright-core";
import { at } from "./fixture";
import { after, enter, LINK, press, type Scene } from "./scene";
import { PRIVATE_RELAY } from "./scenes_access";

const see = (testid: string) => (page: Page) => at(page, testid).first().waitFor();
export const join = after(enter(LINK), press("connect"), see("join-stand-in"));
export const addPrivate = after(
  press("show-relay", "fold-server", "add-server"),
  (page) => at(page, "relay-address").fill(PRIVATE_RELAY),
  press("save-server"),
  see("access-token"),
);
export const removeFounder = after(
  press("show-members"),
  (page) => page.locator('[data-member="desktop"] button').click(),
  press("remove-member"),
  see("confirm"),
);

export const relayScenes: Record<string, Scene> = {
  relays: { address: "?scene=relays", gate: "light", tall: 1_300, go: press("show-relay") },
  "relays-german": { address: "?scene=relays&lang=de", tall: 1_300, go: press("show-relay") },
  "relays-unreached": { address: "?scene=relays:unreached", isVariant: true, go: press("show-relay") },
  "relays-add-german": { address: "?scene=relays&lang=de", go: addPrivate },
  "relays-approve": { address: "?scene=relays", go: press("show-relay", "approve-relay") },
  "relays-approval-offer": { address: "?scene=relays:approval&lang=de", isVariant: true, go: see("approval-offer") },
  "relays-addresses": { address: "?scene=relays:approval", go: press("show-relay", "approve-relay") },
  "relays-diagnosis": {
    address: "?scene=relays:approval",
    tall: 1_900,
    go: after(press("show-relay", "test-relay"), see("test-verdict"), see("group-diagnosis")),
  },
  "relays-join-german": { address: "?lang=de", go: join },
  "relays-question-german": { address: "?scene=relays:question&lang=de", go: see("stand-in-question") },
  "relays-event": {
    address: "?scene=relays:question",
    isVariant: true,
    go: after(press("stand-in-yes"), see("relay-event")),
  },
  "relays-removal": { address: "?scene=relays:removal", go: removeFounder },
  "relays-removal-german": { address: "?scene=relays:removal&lang=de", go: removeFounder },
};
