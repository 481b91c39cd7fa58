import { beforeEach, describe, expect, it } from "vitest";
import type { DeviceState, GroupView } from "./bindings";
import { headline, keepRunningSentence, phoneState, reachLabel, waitingLabels } from "./devices";
import { groupLine } from "./groups";
import { deviceState } from "./samples/devices";
import { group, member } from "./samples/view";
import { setLanguage } from "./text";

const plain = (text: string | null): string | undefined => text?.replace(/[\u2068\u2069]/g, "");
const off = deviceState("desk", "Desk", "unreachable", { waiting: 1, waitingHere: 1 });

function home(devices: DeviceState[], more: Partial<GroupView> = {}): GroupView {
  return { ...group("home", "Home", [member("desk", "Desk")]), deviceStates: { devices, waitingHere: 0 }, ...more };
}

function said(of: GroupView): (string | undefined)[] {
  const { mood, sentence, heard } = headline(of, Date.now());
  return [mood, plain(sentence), plain(heard)];
}

beforeEach(() => setLanguage("en"));

describe("the header", () => {
  it("says the same without a warning, whichever of two computers runs the relay", () => {
    const asGuest = (connection: GroupView["connection"]): GroupView =>
      home([off], { relayIsHere: false, relayOwner: "Desk", connection });
    for (const one of [
      home([off]),
      asGuest({ state: "disconnected", reason: "noAnswer" }),
      asGuest({ state: "connecting", reason: null }),
    ]) {
      expect(said(one)).toEqual(["waiting", "Desk isn’t reachable", "last heard 2 hours ago"]);
      expect(plain(keepRunningSentence(one))).toMatch(/^Desk gets your waiting messages/);
      expect(groupLine(one)).toBe(groupLine(home([off])));
    }
  });

  it("blames a server that is down, and not the devices", () => {
    const down = home([off], {
      relayIsHere: false,
      relayHost: "relay.example",
      connection: { state: "disconnected", reason: "noAnswer" },
    });
    expect(said(down)).toEqual(["trouble", "No response from relay.example", undefined]);
    expect(keepRunningSentence(down)).toBeNull();
  });

  it("claims nothing about a computer behind a server", () => {
    const behind = home([deviceState("desk", "Desk", "unknown")], { relayIsHere: false, relayHost: "relay.example" });
    expect(said(behind)).toEqual(["good", "Connected through relay.example", "Desk was last heard 2 hours ago"]);
  });

  it("names a few computers, counts many, and leaves phones out", () => {
    const many = ["A", "B", "C", "D"].map((name) => deviceState(name, name, "reachable"));
    const devices = [...many, off, deviceState(null, "Pixel", "unknown")];
    expect(said(home(devices))).toEqual(["good", "4 computers are reachable · Desk isn’t reachable", undefined]);
  });
});

describe("a device's lines", () => {
  it("tell what waits here from what is on its way", () => {
    const labels = (more: Partial<DeviceState>): unknown => waitingLabels({ ...off, ...more }).map(plain);
    expect(labels({})).toEqual(["1 message waits for it on this computer"]);
    expect(labels({ waiting: 3 })).toEqual(["3 messages wait for it, 1 of them on this computer"]);
    expect(labels({ waitingHere: 0, unconfirmedRemovals: ["Tablet"] })).toEqual([
      "1 message waits for it",
      "Hasn’t confirmed the removal of Tablet yet",
    ]);
    expect(reachLabel({ ...off, reach: "unknown", lastHeardMs: null }, 0)).toBe("Not heard yet");
  });

  it("exist only for this computer's own phones", () => {
    const me = { ...member("me", "Laptop", true), phones: ["Pixel"] };
    const withPhone = home([off, deviceState(null, "Pixel", "unknown")], { me });
    expect(phoneState(withPhone, me, 0)?.name).toBe("Pixel");
    expect(phoneState(withPhone, { ...member("desk", "Desk"), phones: ["Pixel"] }, 0)).toBeNull();
  });
});
