import { expect, it } from "vitest";
import type { Delivery } from "../feed";
import type { ConversationRow } from "../rows";
import { stateOf } from "./state";

function signOf(state: Delivery["state"], onRelay: number, delivered: number, read = 0): string | undefined {
  const details = { receipts: delivered > 0 ? { delivered, read } : null };
  const kept = { own: true, delivery: { state, onRelay, total: 2, reason: null }, details };
  return stateOf({ kept, own: null } as unknown as ConversationRow, "Study")?.sign;
}

it("marks a message by its least advanced recipient", () => {
  expect([signOf("waiting", 1, 0), signOf("waiting", 1, 1, 1)]).toEqual(["waiting", "waiting"]);
  expect([signOf("onRelay", 2, 0), signOf("onRelay", 2, 1, 1)]).toEqual(["onRelay", "onRelay"]);
  expect([signOf("onRelay", 2, 2), signOf("onRelay", 2, 2, 1)]).toEqual(["delivered", "read"]);
});
