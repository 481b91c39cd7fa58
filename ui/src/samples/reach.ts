// The sample app's interfaces, port mapping and proxy.

import type { AppView } from "../bindings/AppView";
import type { OutsideInvitation } from "../bindings/OutsideInvitation";
import type { OutsideView } from "../bindings/OutsideView";
import { hostOf } from "../reach";
import { type Args, refusal, type SampleState } from "./app";

const mapped: OutsideView = { state: "on", address: "trueseal://38ab664b@203.0.113.9:7700?push=7701", failure: null };

/** Changes the view for a scene such as `reach:carrier-nat`. */
export function sampleReach(view: AppView, scene: string | undefined): void {
  const interfaces = [
    { name: "Wi-Fi", address: "192.168.178.24", isTunnel: false },
    { name: "Tailscale", address: "100.101.7.12", isTunnel: true },
  ];
  const failure = { code: "outside-unavailable", args: { kind: "carrierNat" } } as const;
  const outside = scene === "carrier-nat" ? { state: "failed" as const, address: null, failure } : view.relay.outside;
  view.relay = { ...view.relay, interfaces, outside };
  if (scene !== "proxy") return;
  view.settings = { ...view.settings, proxy: { url: "socks5://127.0.0.1:9050", isFromEnvironment: false } };
  for (const group of view.groups) {
    group.relayIsHere = false;
    group.connection = { state: "disconnected", reason: "noAnswer" };
    group.connectionError = { code: "path-blocked", args: { kind: "proxyUnreachable" } };
  }
}

export function reachCommands(app: SampleState) {
  let chosen: string | null = null;
  return {
    outside_address: () => chosen,
    set_outside_address: ({ address }: Args) => {
      const typed = String(address).trim();
      chosen = typed === "" ? null : typed.toLowerCase();
      return chosen;
    },
    outside_invitation: ({ group }: Args): OutsideInvitation | null => {
      const { pairing } = app.group(group);
      if (pairing === null || chosen === null) return null;
      return { link: pairing.link.replace(hostOf(pairing.link), chosen), qrSvg: pairing.qrSvg };
    },
    set_relay_interface: ({ interface: name }: Args) => {
      app.set({ relay: { ...app.view.relay, interface: name as string | null } });
    },
    set_relay_outside: ({ on }: Args) => {
      app.set({
        relay: { ...app.view.relay, outside: on === true ? mapped : { state: "off", address: null, failure: null } },
      });
    },
    set_proxy: ({ url }: Args) => {
      if (typeof url === "string" && !/^(socks5|https?):/.test(url)) throw refusal("proxy-invalid");
      app.set({
        settings: { ...app.view.settings, proxy: typeof url === "string" ? { url, isFromEnvironment: false } : null },
      });
    },
  };
}
