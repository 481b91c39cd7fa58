// The relays that sending and receiving with a code offer besides the known ones.

import type { RelayOption } from "../codes";
import { t } from "../text";

/** Stands for the built-in relay. No address contains a space. */
export const HERE = "this computer";
/** The app's name for the servers of the Magic Wormhole project. */
export const PUBLIC = "public";

export function hereOption(isOn: boolean): RelayOption {
  const hint = t(isOn ? "by-code-relay-here.on" : "by-code-relay-here.off");
  return { relay: HERE, title: t("by-code-relay-here"), hint, testid: "code-relay-here" };
}

export function publicOption(): RelayOption {
  return { relay: PUBLIC, title: t("by-code-public"), hint: t("by-code-public.about"), testid: "code-relay-public" };
}
