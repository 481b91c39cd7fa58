import { describe, expect, it } from "vitest";
import { historyEntry } from "../samples/lists";
import { unchanged } from "../samples/messages";
import type { MessageView } from "../bindings";
import { chatEvents, interleave } from "./items";
import { buildRows } from "./rows";

/** A day has 100 ms here. */
const dayOf = (ms: number): number => Math.floor(ms / 100);

function message(storedAtMs: number): MessageView {
  return {
    ...unchanged,
    position: storedAtMs,
    id: `m${storedAtMs}`,
    own: false,
    authorId: "a",
    authorName: "A",
    via: null,
    kind: "text",
    text: "",
    sentAtMs: 0,
    storedAtMs,
    delivery: null,
  };
}

/** Each item as its kind and time; "|" opens a day, and a capital begins a run. */
function layout(messages: number[], events: number[], ends = { more: false, newer: false }): string {
  const entries = events.map((atMs) => historyEntry("left", "B", "", atMs));
  return interleave(buildRows(messages.map(message), null, dayOf), entries, ends, dayOf)
    .map(
      (item) =>
        (item.dayMs === null ? "" : "|") +
        ("entry" in item ? `e${item.entry.atMs}` : `${item.isFirstOfRun ? "M" : "m"}${item.message.storedAtMs}`),
    )
    .join(" ");
}

describe("events between the messages", () => {
  it("stand in the order of time, and end a run", () => {
    expect(layout([10, 20, 30], [5, 25, 40])).toBe("|e5 M10 m20 e25 M30 e40");
  });

  it("open their day once", () => {
    expect(layout([10, 250], [150, 240, 300])).toBe("|M10 |e150 |e240 M250 |e300");
  });

  it("are left out where the messages around them aren't loaded", () => {
    expect(layout([10, 30], [5, 20, 40], { more: true, newer: true })).toBe("|M10 e20 M30");
  });

  it("are those since the last clearing that concern everybody, oldest first", () => {
    const entries = (["left", "keyChanged", "timerSet", "added"] as const).map((kind, index) =>
      historyEntry(kind, "B", "", 40 - index * 10),
    );
    expect(chatEvents(entries, 10).map(({ kind }) => kind)).toEqual(["timerSet", "left"]);
  });
});
