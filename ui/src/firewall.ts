// The commands that let other devices through this computer's firewall.

/** Where the relay serves short codes, unless another program has that port. */
const CODE_PORT = 7703;
export const MDNS_PORT = 5353;

/** The TCP ports of the relay on this computer. A port of zero hasn't been chosen yet. */
export function relayPorts(receive: number, push: number, phones: number): number[] {
  return [...new Set([receive, push, CODE_PORT, phones])].filter((port) => port !== 0);
}

/** For each kind of firewall, the command that opens these TCP ports and that of mDNS. */
export function allowCommands(ports: readonly number[]): { system: string; text: string }[] {
  const list = ports.join(",");
  const flags = ports.map((port) => `--add-port=${port}/tcp`).join(" ");
  const netsh = "netsh advfirewall firewall add rule name=Sealpost dir=in action=allow";
  return [
    { system: "Linux (ufw)", text: `sudo ufw allow ${list}/tcp && sudo ufw allow ${MDNS_PORT}/udp` },
    {
      system: "Linux (firewalld)",
      text: `sudo firewall-cmd --permanent ${flags} --add-port=${MDNS_PORT}/udp && sudo firewall-cmd --reload`,
    },
    // Two lines, because cmd and Windows PowerShell have no separator in common.
    {
      system: "Windows",
      text: `${netsh} protocol=TCP localport=${list}\n${netsh} protocol=UDP localport=${MDNS_PORT}`,
    },
  ];
}
