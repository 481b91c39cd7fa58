import { describe, expect, it } from "vitest";
import type { GroupView } from "./bindings";
import { memberProtection, phoneProtection, type Protection, protectionLabel, protectionReason } from "./protection";
import { group, member } from "./samples/view";

const anna = { ...member("anna", "Anna"), phones: ["Pixel"] };
const me = { ...member("me", "Laptop", true), phones: ["Pixel", "Pixel"] };
const home: GroupView = {
  ...group("home", "Home", [anna]),
  me,
  protection: [
    { member: "anna", phone: null, state: "waiting", sinceMs: null },
    { member: null, phone: "Pixel", state: "protected", sinceMs: null },
    { member: null, phone: "Pixel", state: "tooOld", sinceMs: null },
  ],
};

describe("protection", () => {
  it("is shown only for other members, while the membership lasts", () => {
    expect(memberProtection(home, anna)?.state).toBe("waiting");
    expect(memberProtection(home, me)).toBeNull();
    expect(memberProtection({ ...home, status: "notJoined" }, anna)).toBeNull();
  });

  it("tells own phones with the same name apart", () => {
    expect([0, 1].map((index) => phoneProtection(home, me, index)?.state)).toEqual([undefined, "tooOld"]);
  });

  it("isn't mentioned for another member's phone, and for a device that isn't listed", () => {
    expect(phoneProtection(home, { ...anna, phones: ["Pixel", "Pixel"] }, 1)).toBeNull();
    expect(phoneProtection(home, { ...me, phones: ["Pixel", "Moto"] }, 1)).toBeNull();
    expect(memberProtection(home, member("new", "New"))).toBeNull();
  });

  it("has its own label and reason in each state", () => {
    const states: Protection["state"][] = ["waiting", "tooOld", "unconfirmed", "silent"];
    for (const device of ["computer", "phone"] as const) {
      const all = states.map((state) => ({ state, sinceMs: 0 }));
      const texts = all.flatMap((one) => [protectionLabel(one), protectionReason(one, device)]);
      expect(new Set(texts).size).toBe(2 * states.length);
      expect(texts.join()).not.toMatch(/protection-|\{/);
    }
  });
});
