// The parts of a relay's address.

/** The host in a relay's address. */
export function hostOf(address: string): string {
  return /@(\[[^\]]*\]|[^:/?]*)/.exec(address)?.[1] ?? address;
}

/** The ports in a relay's address, which the app always writes out. */
export function portsOf(address: string): { receive: string; push: string } {
  const [, receive = "", push = ""] = /:(\d+)\?push=(\d+)$/.exec(address) ?? [];
  return { receive, push };
}
