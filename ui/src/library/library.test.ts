import { describe, expect, it } from "vitest";
import type { IndexEntry, MessageView } from "../bindings";
import { Devices } from "./devices";
import { Index } from "./index.svelte";
import { filterItems, itemsOf, termsOf } from "./items";
import { Layout } from "./layout";
import { Messages } from "./messages.svelte";

function entry(position: number, change: Partial<IndexEntry> = {}): IndexEntry {
  const author = { own: false, authorId: "laptop", authorName: "Laptop", via: null };
  return { position, storedAtMs: 0, ...author, isPhotoOrVideo: false, names: ["a.bin"], text: "", ...change };
}

const newestFirst = (count: number): number[] => Array.from({ length: count }, (_, index) => 2 * (count - index));

describe("an index", () => {
  function openIndex(count: number) {
    const app = { positions: newestFirst(count), rowsRead: 0, isBroken: false };
    const index = new Index("files", async (before, limit) => {
      if (app.isBroken) throw { code: "storage", args: {} };
      const page = app.positions.filter((position) => position < (before ?? Infinity)).slice(0, limit);
      app.rowsRead += page.length;
      return { entries: page.map((position) => entry(position)), next: page[limit - 1] ?? null };
    });
    return { app, index, listed: () => index.items.map(({ position }) => position) };
  }

  it("has no gap or duplicate when changes arrive during its first read", async () => {
    const { app, index, listed } = openIndex(500);
    const first = index.refresh(0);
    app.positions = newestFirst(590).filter((position) => position !== 998);
    await Promise.all([first, index.refresh(1002), index.refresh(998)]);
    expect(listed()).toEqual(app.positions);
    expect(index.isComplete).toBe(true);
  });

  it("reads only the newest entries for a new message, and loses any deleted one", async () => {
    const { app, index, listed } = openIndex(500);
    await index.refresh(0);
    app.rowsRead = 0;
    await index.refresh(1001);
    expect(app.rowsRead).toBeLessThan(10);
    for (const deleted of [1000, 984, 982, 920, 400, 2]) {
      app.positions = app.positions.filter((position) => position !== deleted);
      await index.refresh(deleted);
      expect(listed()).toEqual(app.positions);
    }
    app.positions = [];
    await index.refresh(0);
    expect(listed()).toEqual([]);
  });

  it("makes up for a failed read with the next one", async () => {
    const { app, index, listed } = openIndex(100);
    app.isBroken = true;
    await index.refresh(0);
    expect([index.failure?.code, index.isComplete]).toEqual(["storage", false]);
    app.isBroken = false;
    await index.refresh(201);
    expect([index.failure, listed()]).toEqual([null, app.positions]);
  });

  it("stops reading when it is closed", async () => {
    const { app, index } = openIndex(500);
    const reading = index.refresh(0);
    index.close();
    await reading;
    expect(app.rowsRead).toBeLessThan(10);
  });
});

describe("the filter", () => {
  const items = [
    entry(3, { names: ["Straße.pdf", "Café.txt"] }),
    entry(2, { names: ["IMG_1.jpg"], text: "At the café", isPhotoOrVideo: true }),
  ].flatMap((one) => itemsOf("files", one));
  const found = (filter: string) => Object.values(filterItems(items, termsOf(filter))).map(({ length }) => length);

  it("needs every word in a name or the caption, and ignores case and accents", () => {
    expect(found(" ")).toEqual([1, 1, 0]);
    expect(found("CAFE")).toEqual([1, 1, 0]);
    expect(found("strasse cafe")).toEqual([0, 1, 0]);
    expect(found("cafe .jpg")).toEqual([1, 0, 0]);
    expect(found(".*")).toEqual([0, 0, 0]);
  });

  it("keeps a month together although its messages aren't", () => {
    const dated = [1, 0, 1].map((month, at) => entry(3 - at, { storedAtMs: new Date(2026, month, 9 + at).getTime() }));
    const { files } = filterItems(
      dated.flatMap((one) => itemsOf("files", one)),
      [],
    );
    expect(files.map(({ position }) => position)).toEqual([3, 1, 2]);
  });

  it("lists the links that the conversation shows, each once", () => {
    const text = "See www.example.org, https://www.example.org/ and `http://code.example`, not ftp://example.org";
    expect(itemsOf("urls", entry(1, { text })).map(({ url }) => url)).toEqual(["https://www.example.org/"]);
  });
});

describe("the devices", () => {
  const labels = (entries: IndexEntry[]) => {
    const devices = new Devices(entries, [{ id: "laptop", name: "Work" }]);
    return { each: entries.map((one) => devices.of(one)?.label.replace(/[\u2068\u2069]/g, "")), all: devices.all };
  };

  it("list a computer once, under its present name", () => {
    const { each, all } = labels([entry(3), entry(2, { authorId: "former", authorName: "Work" })]);
    expect([each, all.length]).toEqual([["Work", "Work"], 1]);
  });

  it("credit a phone, and name its computer only if another device has its name", () => {
    const desk = { authorId: "desk", authorName: "Desk" };
    const entries = [{ via: "Moto" }, { via: "Pixel" }, { ...desk, via: "Pixel" }, { via: "Desk" }, desk];
    const { each } = labels(entries.map((one) => entry(1, one)));
    expect(each).toEqual(["Moto", "Pixel via Work", "Pixel via Desk", "Desk via Work", "Desk"]);
  });
});

describe("a grid", () => {
  // Its rows are 0 1 2, 3 and, in the next month, 4 5 6, 7 8.
  const months = [2, 2, 2, 2, 1, 1, 1, 1, 1].map((monthMs) => ({ monthMs }));
  const layout = new Layout(months, { columns: 3, rowHeight: 100, headingHeight: 30 });

  it("begins each month on a new row", () => {
    expect([layout.topOf(3), layout.topOf(4), layout.height]).toEqual([130, 260, 460]);
    expect(layout.between(140, 270)).toEqual([3, 4, 5, 6]);
    expect(layout.between(-500, 5000)).toHaveLength(9);
    expect(new Layout([], layout.shape).between(0, 100)).toEqual([]);
  });

  it("moves within a column, or to the end of a short row", () => {
    expect([layout.below(2, 1), layout.below(2, 2), layout.below(5, -1), layout.below(7, -1)]).toEqual([3, 6, 3, 4]);
    expect([layout.below(1, -1), layout.below(4, 9)]).toEqual([1, 7]);
  });
});

describe("the messages in view", () => {
  it("skip what was scrolled past, stay few, and are read again after a change", async () => {
    const asked: number[] = [];
    let deleted = -1;
    const messages = new Messages(async (positions) => {
      asked.push(...positions);
      return positions.filter((position) => position !== deleted).map((position) => ({ position }) as MessageView);
    });
    await Promise.all([messages.want([1]), messages.want([2]), messages.want([3, 4])]);
    deleted = 4;
    await messages.refresh(4);
    expect([asked, messages.at(3)?.position, messages.at(4)]).toEqual([[1, 3, 4, 4], 3, undefined]);
    for (let position = 10; position < 1000; position += 1) await messages.want([position]);
    expect([messages.at(3), messages.at(999)?.position]).toEqual([undefined, 999]);
  });
});
