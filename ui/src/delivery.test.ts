import { beforeEach, describe, expect, it } from "vitest";
import type { DeliveryView } from "./bindings/DeliveryView";
import type { RecipientView } from "./bindings/RecipientView";
import { deliveryOf, deliveryStage, deliverySummary, recipientSummary } from "./delivery";
import { pending } from "./samples/messages";
import { setLanguage } from "./text";

function recipients(...states: RecipientView["state"][]): RecipientView[] {
  return states.map((state, index) => ({ ...pending, name: `n${index}`, state, reason: state === "failed" ? "expired" : null, rejection: null }));
}

function rejected(name: string, rejection: RecipientView["rejection"]): RecipientView {
  return { ...pending, name, state: "sending", reason: null, rejection };
}

function delivery(state: DeliveryView["state"], list: RecipientView[], reason: DeliveryView["reason"] = null): DeliveryView {
  const onRelay = list.filter((one) => one.state === "onRelay").length;
  const [delivered, read] = [list.filter((one) => one.deliveredAtMs !== null).length, list.filter((one) => one.readAtMs !== null).length];
  return { state, onRelay, delivered, read, awaited: list.length - delivered, total: list.length, keptUntilMs: null, reason, recipients: list };
}

const stored: RecipientView = { ...pending, name: "Anna", state: "onRelay", deliveredAtMs: 1, isAwaited: false };
const seen: RecipientView = { ...stored, readAtMs: 2 };
const silent: RecipientView = { ...stored, deliveredAtMs: null };

/** Without the invisible marks that keep directions apart. */
function plain(text: string): string {
  return text.replace(/[\u2068\u2069]/g, "");
}

describe("the state of an own message", () => {
  beforeEach(() => setLanguage("en"));

  it.each<[string, DeliveryView]>([
    ["Only on this computer", delivery("waiting", recipients("waiting", "waiting"))],
    ["Sending", delivery("sending", recipients("sending", "sending"))],
    ["On relay for 2 of 2", delivery("onRelay", recipients("onRelay", "onRelay"))],
    ["Waits on this computer for n0", delivery("waiting", recipients("waiting", ...Array<"onRelay">(6).fill("onRelay")))],
    ["On relay for 1 of 2 · 1 sending", delivery("sending", recipients("sending", "onRelay"))],
    ["Failed: not delivered in time", delivery("failed", recipients("failed", "failed"), "expired")],
    ["On relay for 1 of 2 · 1 failed: too large for the relay", delivery("failed", recipients("failed", "onRelay"), "tooLarge")],
    ["Desktop’s inbox on the relay is full", delivery("sending", [rejected("Desktop", "inboxFull")])],
    ["A device’s inbox on the relay is full", delivery("sending", [rejected("", "inboxFull")])],
    ["On relay for 1 of 3 · The relay is full", delivery("waiting", [...recipients("onRelay", "waiting"), rejected("Desktop", "relayFull")])],
    ["Failed: not delivered in time", delivery("failed", [...recipients("failed"), rejected("Desktop", "inboxFull")], "expired")],
    ["On relay", delivery("onRelay", [silent])],
    ["Delivered", delivery("onRelay", [stored])],
    ["Read", delivery("onRelay", [seen])],
    ["Delivered to 2 of 3", delivery("onRelay", [stored, stored, silent])],
    ["Delivered to 2 of 2 · Read by 1 of 2", delivery("onRelay", [stored, seen])],
    ["Read by 2 of 3", delivery("onRelay", [seen, seen, silent])],
    ["Saved here", delivery("kept", [])],
  ])("is said as %j", (text, view) => {
    expect(plain(deliverySummary(view))).toBe(text);
  });

  it("lets no receipt hide a copy that waits or has failed", () => {
    expect(deliveryStage(delivery("waiting", [seen, ...recipients("waiting")]))).toBe("waiting");
    expect(deliveryStage(delivery("failed", [seen, ...recipients("failed")]))).toBe("failed");
    expect(deliveryStage(delivery("sending", [{ ...stored, state: "sending" }]))).toBe("delivered");
  });

  it("has two ticks or an eye only once every recipient has confirmed", () => {
    const stage = (...list: RecipientView[]): string => deliveryStage(delivery("onRelay", list));
    expect([stage(stored, silent), stage(seen, { ...silent, isAwaited: true })]).toEqual(["onRelay", "onRelay"]);
    expect([stage(stored, stored), stage(seen, stored)]).toEqual(["delivered", "read"]);
  });

  it("doesn't take a computer's receipt for its phone's", () => {
    const addressed = { position: 1, to: ["Pixel"], repliesGoTo: [], isForThisComputer: false, isForPhone: true };
    const view = deliveryOf({ kind: "text", delivery: delivery("onRelay", [seen]), addressed });
    expect(view && [deliveryStage(view), deliverySummary(view)]).toEqual(["onRelay", "On relay"]);
  });

  it("never claims more than the relay for a recipient without a receipt", () => {
    expect(recipients("waiting", "sending", "onRelay", "failed").map((one) => plain(recipientSummary(one)))).toEqual([
      "Waits on this computer",
      "Sending",
      "On relay",
      "Failed: not delivered in time",
    ]);
  });

  it("has German words", () => {
    setLanguage("de-AT");
    expect(plain(deliverySummary(delivery("waiting", recipients("waiting", "onRelay"))))).toBe("Liegt für n0 noch auf diesem Computer");
  });
});

it("gives no tick to a copy on this computer's own relay, whatever the others have confirmed", () => {
  setLanguage("en");
  const shown = (kind: "text" | "files", ...list: RecipientView[]): string[] => {
    const view = deliveryOf({ kind, delivery: delivery("onRelay", list), waitsHereFor: ["desk"] });
    return view === null ? [] : [deliveryStage(view), plain(deliverySummary(view))];
  };
  const desk = { ...silent, member: "desk", name: "Desk" };
  expect(shown("text", desk)).toEqual(["waiting", "Only on this computer"]);
  expect(shown("text", seen, desk)).toEqual(["waiting", "Waits on this computer for Desk"]);
  expect(shown("text", { ...desk, deliveredAtMs: 1 })).toEqual(["delivered", "Delivered"]);
  expect(shown("files", { ...desk, deliveredAtMs: 1 })).toEqual(["waiting", "Only on this computer"]);
});

it("marks files as delivered only for those who have downloaded them", () => {
  setLanguage("en");
  const offered = delivery("onRelay", [{ ...seen, member: "a" }, { ...stored, member: "b" }]);
  const summary = (...members: string[]): string | null => {
    const downloads = members.map((member) => ({ member, position: 1, atMs: 5 }));
    const shown = deliveryOf({ kind: "files", delivery: offered, downloads });
    return shown && plain(deliverySummary(shown, true));
  };
  expect(summary()).toBe("On relay for 2 of 2");
  expect(summary("b")).toBe("Downloaded by 1 of 2");
});
