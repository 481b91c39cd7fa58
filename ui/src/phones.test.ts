import { describe, expect, it } from "vitest";
import type { GroupStatus } from "./bindings/GroupStatus";
import type { PhonePairingClosed } from "./bindings/PhonePairingClosed";
import type { PhoneState } from "./bindings/PhoneState";
import type { PhoneTrouble } from "./bindings/PhoneTrouble";
import type { PhoneView } from "./bindings/PhoneView";
import { closedAbout, closedSentence, contactSentence, isBeforePhones, passedOverWords, phoneName, phonesToLookAt, phoneTroubles, wantsPairing } from "./phones";

const linked: PhoneView = { id: "a", name: "Moto", state: "linked", sinceMs: null, lastContactMs: 0, waiting: 0, trouble: null, passedOver: 0, passedOverAtMs: null, addressGone: null, server: null, sharing: { groups: [], later: true } };
const states: PhoneState[] = ["linked", "unconfirmed", "lost", "unpairedThere", "broken"];
const troubles: PhoneTrouble[] = ["behind", "full", "misbehaves", "misconfigured", "newer", "refused", "storage", "wrongToken"];
const ends: PhonePairingClosed[] = ["paired", "expired", "cancelled", "declined", "twoDevices", "mismatch", "failed", "phoneGaveUp", "doorClosed", "addressChanged"];

describe("a phone", () => {
  it("has a sentence for each state, and what, why and what now for each trouble; none when all is well", () => {
    expect(phoneTroubles(linked, true)).toEqual([]);
    const said = [...states.slice(1).flatMap((state) => phoneTroubles({ ...linked, state, sinceMs: 1 }, true)), ...troubles.flatMap((trouble) => phoneTroubles({ ...linked, trouble }, true))];
    expect(new Set(said.map(({ what }) => what)).size).toBe(states.length - 1 + troubles.length);
    const inThree = said.filter(({ why, action, code }) => why !== null && action !== null && code !== null);
    expect(new Set(inThree.map(({ action, code }) => `${code} ${action}`)).size).toBe(troubles.length);
  });

  it("says how much couldn’t be read until that was seen, and counts as one to look at", () => {
    expect(passedOverWords(linked)).toBeNull();
    const [one, many] = [1, 16].map((passedOver) => passedOverWords({ ...linked, passedOver, passedOverAtMs: 1 }));
    expect([many?.what, one?.what].map((what) => what?.includes("16"))).toEqual([true, false]);
    expect(many?.why?.replace(/[\u2066-\u2069]/gu, "")).toMatch(/^Most recently on January 1\b/);
    expect(many?.action).toBeTruthy();
    expect(phonesToLookAt([linked, { ...linked, passedOver: 1 }, { ...linked, trouble: "full" }, { ...linked, trouble: "wrongToken" }], true)).toBe(2);
  });

  it("that an address change cut off needs attention, unless it is unpaired or phones are off", () => {
    const cutOff = { ...linked, addressGone: "192.0.2.1:23613" };
    expect(phonesToLookAt([linked, cutOff, { ...cutOff, state: "unpairedThere" }], true)).toBe(1);
    expect(phonesToLookAt([cutOff], false)).toBe(0);
  });

  it("that never came over isn't said to have lost anything", () => {
    const [cut, lost] = [null, 1].map((lastContactMs) => phoneTroubles({ ...linked, state: "unconfirmed", sinceMs: 1, lastContactMs }, true));
    expect([cut?.length, lost?.length]).toEqual([1, 1]);
    expect(cut).not.toEqual(lost);
  });

  it("is told of a group once there is something to see in it", () => {
    const statuses: GroupStatus[] = ["new", "notJoined", "pendingJoin", "member", "leaving", "destroying"];
    const before = (lastPosition: number) => statuses.filter((status) => isBeforePhones({ status, lastPosition }));
    expect([before(0), before(1)]).toEqual([["notJoined", "pendingJoin"], []]);
  });

  it("is to be paired again where nothing else helps", () => {
    expect(states.map((state) => wantsPairing({ ...linked, state }, true))).toEqual([false, true, true, true, true]);
    expect(troubles.filter((trouble) => wantsPairing({ ...linked, trouble }, true))).toEqual(["wrongToken"]);
  });

  it("is said to be at an address that is gone only while phones can come in at another", () => {
    const moved = { ...linked, addressGone: "192.168.1.9:24817" };
    expect(phoneTroubles(moved, true).map(({ what }) => what).join("")).toContain("192.168.1.9:24817");
    expect([phoneTroubles(moved, false).length, wantsPairing(moved, false)]).toEqual([0, false]);
  });

  it("has a name whatever it calls itself, and a last contact or none", () => {
    expect([phoneName({ name: "" }), phoneName({ name: "\u202e" })]).toEqual(["A phone", "A phone"]);
    expect(contactSentence({ ...linked, lastContactMs: null }, 0)).not.toBe(contactSentence(linked, 60_000));
  });
});

describe("the end of a pairing", () => {
  it("has two sentences of its own each", () => {
    expect(new Set(ends.map(closedSentence)).size).toBe(ends.length);
    expect(new Set(ends.map(closedAbout)).size).toBe(ends.length);
  });
});
