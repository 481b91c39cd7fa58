import { describe, expect, it } from "vitest";
import type { GroupJson, ProtectionState } from "./bindings";
import { memberProtection, phoneProtection, protectionLabel, protectionReason } from "./protection";
import { group, member } from "./samples/view";

const anna = { ...member("anna", "Anna"), phones: ["Pixel"] };
const me = { ...member("me", "Laptop", true), phones: ["Pixel", "Pixel"] };
const home: GroupJson = {
  ...group("home", "Home", [anna]),
  me,
  protection: [
    { member: "anna", phone: null, state: "protected", sinceMs: null },
    { member: null, phone: "Pixel", state: "protected", sinceMs: null },
    { member: null, phone: "Pixel", state: "tooOld", sinceMs: null },
  ],
};

describe("protection", () => {
  it("is shown only for other members, while the membership lasts", () => {
    expect(memberProtection(home, anna)?.state).toBe("protected");
    expect(memberProtection(home, me)).toBeNull();
    expect(memberProtection({ ...home, status: "notJoined" }, anna)).toBeNull();
  });

  it("tells own phones with the same name apart", () => {
    expect([0, 1].map((index) => phoneProtection(home, me, index).state)).toEqual(["protected", "tooOld"]);
  });

  it("is unknown for another member's phone, and for a device that isn't listed", () => {
    expect(phoneProtection(home, anna, 0).state).toBe("unknown");
    expect(phoneProtection(home, { ...me, phones: ["Moto"] }, 0).state).toBe("unknown");
    expect(memberProtection(home, member("new", "New"))?.state).toBe("unknown");
  });

  it("has its own label and reason in each state", () => {
    const states: ProtectionState[] = ["protected", "waiting", "tooOld", "unconfirmed", "off", "unknown"];
    for (const device of ["computer", "phone"] as const) {
      const all = states.map((state) => ({ state, sinceMs: 0 }));
      const texts = all.flatMap((one) => [protectionLabel(one), protectionReason(one, device)]);
      expect(new Set(texts).size).toBe(2 * states.length);
      expect(texts.join()).not.toMatch(/protection-|\{/);
    }
  });
});
