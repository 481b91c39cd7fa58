import { expect, it } from "vitest";
import { emptyDraft, type TextDraft } from "../drafts/store";
import { filesAudience, textAudience, withoutTarget, withTarget } from "./audience";
import { addressed, readAddressees, readDevices } from "./feed";

const desk = { id: "3f9a1c0e5b7d2468", name: "Desk" };
const reply: TextDraft = { ...emptyDraft("home"), target: { as: "reply", position: 1, to: ["Desk"] } };

it("wraps a request only for chosen devices, even if there are none", () => {
  const request = { type: "text" };
  expect(addressed(request, { names: ["Desk"], chosen: [desk] })).toEqual({
    type: "addressed",
    to: [desk.id],
    request,
  });
  expect(addressed(request, { names: [], chosen: [] })).toEqual({ type: "addressed", to: [], request });
  expect([addressed(request), addressed(request, { names: ["Desk"] })]).toEqual([request, request]);
});

it("skips malformed, repeated and surplus devices", () => {
  const odd = [null, { name: "No id" }, { id: 'a"]' }, { id: "a".repeat(33) }, { ...desk, name: "Copy" }];
  const typed = { id: "b", name: 1, computer: null, isOutdated: "yes" };
  expect(readDevices([desk, ...odd, typed])).toEqual([desk, { id: "b", name: "" }]);
  expect(readDevices(Array.from({ length: 100 }, (_, id) => ({ id: String(id) })))).toHaveLength(64);
  expect(readDevices("all")).toEqual([]);
});

it("takes a message with malformed addressees for an addressed one", () => {
  expect(readAddressees({ to: "Desk", repliesGoTo: [1] })).toEqual({ to: [], repliesGoTo: [] });
  expect(readAddressees({ repliesGoTo: ["Desk"] })).toEqual({});
});

it("knows the audience of a stored reply before its message is read", () => {
  expect(textAudience(reply, undefined, [desk])).toEqual({
    address: { names: ["Desk"] },
    problem: null,
    isFixed: true,
  });
  expect(filesAudience(reply, [desk]).problem).toEqual({ is: "undecided" });
});

it("returns to the group's choice only if the user ends a reply that has no text", () => {
  expect(withTarget({ ...reply, to: [desk] }, null).to).toEqual([desk]);
  expect(withTarget({ ...reply, text: "secret" }, { as: "edit", position: 2 }).to).toEqual([]);
  expect(withoutTarget(reply).to).toEqual([]);
});
