// The sample app's commands for private relays. A relay whose host begins with "private" needs a token.

import type { AllowedGroup } from "../bindings/AllowedGroup";
import type { NewAccessToken } from "../bindings/NewAccessToken";
import type { RelayChoice } from "../bindings/RelayChoice";
import type { RelayUsers } from "../bindings/RelayUsers";
import { t } from "../text";
import { type Args, refusal, type SampleState } from "./app";

const TOKEN = "spa1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxM";

export function accessCommands(app: SampleState) {
  let allowed = app.view.relay.isPrivate
    ? [allowedGroup("Anna’s family", 4, 2_400_000), allowedGroup("Choir", 19, 61_000_000)]
    : [];
  let unknownDevices = app.view.relay.isPrivate ? 0 : 3;
  return {
    set_access_token: ({ group: id, accessToken }: Args) => {
      checkToken(String(accessToken));
      app.change(String(id), { rejection: null });
    },
    relay_users: (): RelayUsers => {
      const groups = app.view.groups.filter((one) => one.relayIsHere).map(({ name }) => name);
      return {
        isPrivate: app.view.relay.isPrivate,
        own: { groups, devices: 42, bytes: 148_220 },
        allowed,
        unknownDevices,
      };
    },
    set_relay_private: ({ isPrivate, keepDevices }: Args) => {
      if (keepDevices === true) allowed = [...allowed, allowedGroup(t("relay-kept-devices"), unknownDevices, 0)];
      unknownDevices = 0;
      app.set({ relay: { ...app.view.relay, isPrivate: isPrivate === true } });
    },
    allow_group: ({ name }: Args): NewAccessToken => {
      if (allowed.some((one) => one.name === name)) throw refusal("token-name-taken");
      allowed = [...allowed, allowedGroup(String(name), 0, 0)];
      return { name: String(name), accessToken: TOKEN };
    },
    revoke_group: ({ name }: Args) => {
      allowed = allowed.filter((one) => one.name !== name);
    },
  };
}

export function checkAccess(choice: unknown): void {
  const relay = choice as RelayChoice;
  if (relay.kind !== "address" || !relay.address.includes("@private")) return;
  if (!relay.accessToken) throw refusal("access-token-needed");
  checkToken(relay.accessToken);
}

function checkToken(text: string): void {
  if (!text.includes("spa1_")) throw refusal("access-token-invalid", { kind: "missing" });
  if (!text.includes(TOKEN)) throw refusal("access-token-unknown");
}

function allowedGroup(name: string, devices: number, bytes: number): AllowedGroup {
  return {
    name,
    devices,
    devicesMax: 64,
    bytes,
    bytesMax: 256_000_000,
    createdAtMs: Date.now() - devices * 86_400_000,
  };
}
