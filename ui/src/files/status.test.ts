import { describe, expect, it } from "vitest";
import type { TransferView } from "../bindings/TransferView";
import { fileMessage, item, kept } from "../samples/files";
import { group } from "../samples/view";
import { actionsOf, sentenceOf } from "./status";

function message(transfer: Partial<TransferView>, own = false) {
  return fileMessage(group("a", "A", []), 1, 0, { items: [item("a.bin", 1_000_000_000)], own, transfer });
}

function failed(kind: string): Partial<TransferView> {
  return { state: "failed", failure: { code: "file-unavailable", args: { kind } } };
}

function sentence(transfer: Partial<TransferView>, own = false): string | undefined {
  const made = message(transfer, own);
  return sentenceOf(made, made.transfer)?.text.replace(/[\u2068\u2069]/g, "");
}

it("names the relay's failing storage while a transfer waits for it", () => {
  const waiting = { state: "waiting", wait: "relay" } as const;
  const failure = { code: "file-refused", args: { kind: "storage" } } as const;
  expect(sentence(waiting)).toBe("Waiting for the relay");
  expect(sentence({ ...waiting, failure })).toBe("The relay’s file storage isn’t working");
});

describe("the actions of a transfer", () => {
  it.each<[Partial<TransferView>, string[]]>([
    [{ state: "offered" }, ["download", "saveAs"]],
    [{ state: "downloading" }, ["pause", "cancel"]],
    [{ state: "waiting", wait: "sender" }, ["pause", "cancel"]],
    [{ state: "waiting", wait: "phone" }, ["cancel"]],
    [{ state: "paused" }, ["resume", "cancel"]],
    [kept, ["save", "saveAs"]],
    [{ ...kept, saved: ["/a/b"] }, ["show", "saveAs"]],
    [{ state: "done", saved: ["/a/b"] }, ["show", "download", "saveAs"]],
    [failed("damaged"), ["retry", "cancel"]],
    [failed("cancelled"), []],
    [failed("expired"), ["download", "saveAs"]],
    [{ ...failed("released"), saved: ["/a/b"] }, ["show", "download", "saveAs"]],
    [{ state: "failed", failure: { code: "file-not-saved", args: {} } }, ["retry", "saveAs", "cancel"]],
  ])("in %j are %j", (transfer, actions) => {
    const made = message(transfer);
    expect(actionsOf(made, made.transfer)).toEqual(actions);
  });
});

describe("Open", () => {
  const ticket = (transfer: Partial<TransferView>) =>
    fileMessage(group("a", "A", []), 1, 0, { items: [item("Ticket.pdf", 1000)], transfer });

  it.each<[Partial<TransferView>, boolean]>([
    [{ state: "offered" }, true],
    [kept, true],
    [{ state: "waiting", wait: "phone" }, true],
    [{ state: "done", saved: ["/a/b"] }, true],
    [{ state: "done" }, true],
    [{ state: "downloading" }, false],
    [failed("expired"), false],
  ])("comes first in %j: %j", (transfer, isOffered) => {
    const made = ticket(transfer);
    expect(actionsOf(made, made.transfer).indexOf("open")).toBe(isOffered ? 0 : -1);
  });

  it("is offered for an image only in the viewer", () => {
    const photo = { ...ticket(kept), thumbnail: { jpegBase64: "", width: 1, height: 1 } };
    expect([false, true].map((isViewed) => actionsOf(photo, photo.transfer, isViewed)[0])).toEqual(["save", "open"]);
  });
});

describe("a file from this computer's phone", () => {
  it("is saved like a received one", () => {
    const own = message(kept, true);
    expect(actionsOf(own, own.transfer)).toEqual(["saveAs"]);
    expect(actionsOf({ ...own, via: "Moto" }, own.transfer)).toEqual(["save", "saveAs"]);
  });

  it("can be opened and saved while it waits for the other computers", () => {
    const own = { ...message({ ...kept, state: "waiting", wait: "relay" }, true), isOpenable: true };
    const arrived = { ...own, via: "Moto" };
    expect(actionsOf(own, own.transfer)).toEqual(["pause", "cancel"]);
    expect(actionsOf(arrived, own.transfer)).toEqual(["open", "save", "pause", "cancel"]);
    expect(actionsOf(arrived, { ...own.transfer, saved: ["/a"] })).toEqual(["open", "show", "pause", "cancel"]);
    expect(sentenceOf(arrived, own.transfer)?.detail).toContain("on this computer");
  });
});

describe("the sentence of a transfer", () => {
  it("gives the speed and the time left once there is a speed", () => {
    const running = { state: "downloading", doneBytes: 400_000_000 } as const;
    expect(sentence({ ...running, bytesPerSecond: 5_000_000 })).toBe("Downloading · 4.8\u00a0MiB/s · 2 minutes left");
    expect(sentence({ ...running, bytesPerSecond: 0 })).toBe("Downloading");
  });

  it("names the folder on any system", () => {
    expect(sentence({ state: "done", saved: ["/home/anna/Downloads/a.bin"] })).toBe("Saved in Downloads");
    expect(sentence({ state: "done", saved: ["C:\\Users\\Anna\\Desktop\\a.bin"] })).toBe("Saved in Desktop");
  });

  it("says where files come from that the relay no longer has", () => {
    const offered = message({});
    expect(sentenceOf(offered, offered.transfer, true)?.text).toBe("Downloads from another device");
    const failure = { code: "file-unavailable", args: { kind: "awaitedMember", name: "Laptop" } } as const;
    expect(sentence({ state: "waiting", wait: "sender", failure })).toBe("Waiting for Laptop");
    expect(sentence(failed("released"))).toBe("No device has this file any more");
  });

  it("says who cancelled", () => {
    expect(sentence(failed("cancelled"), true)).toBe("You cancelled this transfer.");
    expect(sentence(failed("cancelled"))).toBe("The transfer was cancelled");
  });
});
