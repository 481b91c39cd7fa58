import { describe, expect, it } from "vitest";
import { allowCommands, relayPorts } from "./firewall";

describe("the firewall commands", () => {
  it("open the ports of messages, codes, phones and mDNS on every system", () => {
    const commands = allowCommands(relayPorts(7700, 7701, 41234));
    expect(commands[0]?.text).toBe("sudo ufw allow 7700,7701,7703,41234/tcp && sudo ufw allow 5353/udp");
    for (const { text } of commands) {
      expect(text.match(/\d{4,5}/g)).toEqual(["7700", "7701", "7703", "41234", "5353"]);
    }
  });

  it("leave out the phones' port until there is one", () => {
    expect(relayPorts(7700, 7701, 0)).toEqual([7700, 7701, 7703]);
  });
});
