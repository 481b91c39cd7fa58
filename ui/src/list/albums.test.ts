import { describe, expect, it } from "vitest";
import type { MessageView } from "../bindings";
import { fileMessage, item } from "../samples/files";
import { group } from "../samples/view";
import { holds, layOutAlbums } from "./albums";
import { interleave, type Item } from "./items";
import { buildRows } from "./rows";

/** A message for each letter: "P" is a photo, "p" one that continues an album, "f" another file. */
function messages(kinds: string): MessageView[] {
  return [...kinds].map((kind, index) => ({
    ...fileMessage(group("a", "A", []), index + 1, 0, { items: [item("a", 1)] }),
    thumbnail: kind === "f" ? null : { jpegBase64: "", width: 4, height: 3 },
    continuesAlbum: kind === "p",
  }));
}

function layOut(loaded: MessageView[], firstNew: number | null = null, cutAlbum: number[] = []): Item[] {
  const dayOf = (): number => 0;
  const items = interleave(buildRows(loaded, firstNew, dayOf), [], { more: false, newer: false }, dayOf);
  return layOutAlbums(items, cutAlbum);
}

/** The positions in each item; those of an album's line are in brackets. */
function picture(items: Item[]): string {
  const line = (one: Item): string =>
    "photos" in one ? `[${one.photos.map(({ position }) => position).join()}]` : one.id.replace("files-", "");
  return items.map(line).join(" ");
}

describe("an album", () => {
  it.each([
    ["P", "1"],
    ["PP", "1 2"],
    ["Pp", "[1,2]"],
    ["Ppp", "[1,2,3]"],
    ["Pppp", "[1,2] [3,4]"],
    ["Ppppp", "[1,2,3] [4,5]"],
    ["fPpPppf", "1 [2,3] [4,5,6] 7"],
  ])("of %s is laid out as %s", (kinds, expected) => {
    expect(picture(layOut(messages(kinds)))).toBe(expected);
  });

  it("includes photos and videos without a thumbnail", () => {
    const names = ["a.HEIC", "b.mov", "c.pdf"];
    const loaded = messages("fff").map((one, index) => ({
      ...one,
      items: [item(names[index] ?? "", 1)],
      continuesAlbum: index > 0,
    }));
    expect(picture(layOut(loaded))).toBe("[1,2] 3");
  });

  it("keeps the order of any number of photos", () => {
    const all = messages(`P${"p".repeat(999)}`);
    const lines = layOut(all);
    expect(lines).toHaveLength(334);
    expect(lines.flatMap((line) => ("photos" in line ? line.photos : []))).toEqual(all);
  });

  it("keeps each photo in its column while its beginning isn't loaded", () => {
    const all = messages("Ppppppp");
    const from = (first: number): string => picture(layOut(all.slice(first - 1), null, [1, 2, 3, 4, 5, 6, 7]));
    expect([7, 4, 3, 2, 1].map(from)).toEqual([
      "[7]",
      "[4,5,6] [7]",
      "[3] [4,5,6] [7]",
      "[2,3] [4,5,6] [7]",
      "[1,2,3] [4,5,6] [7]",
    ]);
  });

  it("isn't split by the line above new messages", () => {
    const lines = layOut(messages("Pppppp"), 5);
    expect(lines.map((line) => "isFirstNew" in line && line.isFirstNew)).toEqual([true, false]);
  });

  it("is found by the id of any photo", () => {
    expect(layOut(messages("Pppppp")).map((line) => holds(line, "files-5"))).toEqual([false, true]);
  });
});
