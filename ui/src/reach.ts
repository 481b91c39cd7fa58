// The commands that decide how this computer reaches relays, and how other devices reach it.

import type { CommandName, OutsideInvitation } from "./bindings";

type Call = <Answer>(command: CommandName, args?: object) => Promise<Answer>;

export type ReachApi = ReturnType<typeof makeReachApi>;

export function makeReachApi(call: Call) {
  return {
    setInterface: (name: string | null): Promise<void> => call("set_relay_interface", { interface: name }),
    setOutside: (on: boolean): Promise<void> => call("set_relay_outside", { on }),
    outsideAddress: (): Promise<string | null> => call("outside_address"),
    setOutsideAddress: (address: string | null): Promise<string | null> => call("set_outside_address", { address }),
    outsideInvitation: (group: string): Promise<OutsideInvitation | null> => call("outside_invitation", { group }),
    setProxy: (url: string | null): Promise<void> => call("set_proxy", { url }),
  };
}

/** The host in a relay's address. */
export function hostOf(address: string): string {
  return /@(\[[^\]]*\]|[^:/?]*)/.exec(address)?.[1] ?? address;
}

/** The ports in a relay's address, which the app always writes out. */
export function portsOf(address: string): { receive: string; push: string } {
  const [, receive = "", push = ""] = /:(\d+)\?push=(\d+)$/.exec(address) ?? [];
  return { receive, push };
}
