import { describe, expect, it } from "vitest";
import { makeApi } from "../api";
import type { ReadMessages } from "../bindings/ReadMessages";
import { fileMessage, item } from "../samples/files";
import { group } from "../samples/view";
import { FileList } from "./list.svelte";
import { Statuses } from "./statuses";

const offer = (position: number) => fileMessage(group("a", "A", []), position, 0, { items: [item("a.bin", 1)] });
const newestFirst = (count: number): number[] => Array.from({ length: count }, (_, index) => 2 * (count - index));
const apiOf = (call: (args: object) => Promise<unknown>) =>
  makeApi({ call: (_, args) => call(args), listen: () => Promise.resolve() }).files;

async function openList(count: number) {
  const app = { positions: newestFirst(count), rowsRead: 0 };
  const api = apiOf(async (args) => {
    const { before, limit } = args as ReadMessages;
    const older = app.positions.filter((position) => position < (before ?? Infinity));
    app.rowsRead += Math.min(limit, older.length);
    return { messages: older.slice(0, limit).map(offer), more: older.length > limit };
  });
  const list = new FileList(api, "a");
  await list.loadMore();
  return { app, list, shown: () => list.rows.map(({ position }) => position) };
}

describe("the list of a group's files", () => {
  it("has no gap or duplicate when pages and changes overlap", async () => {
    const { app, list, shown } = await openList(100);
    app.positions = newestFirst(190).filter((position) => position !== 150);
    await Promise.all([list.loadMore(), list.handleChanged(202), list.handleChanged(150), list.loadMore()]);
    expect(shown()).toEqual(app.positions);
    expect(list.more).toBe(false);
  });

  it("reads only the newest rows again for a new message", async () => {
    const { app, list, shown } = await openList(100);
    app.rowsRead = 0;
    await list.handleChanged(201);
    expect(app.rowsRead).toBeLessThan(10);
    expect(shown()).toEqual(app.positions.slice(0, 40));
    expect(list.more).toBe(true);
  });

  it("empties when the history is deleted", async () => {
    const { app, list } = await openList(100);
    app.positions = [];
    await list.handleChanged(0);
    expect([list.rows, list.more]).toEqual([[], false]);
  });
});

describe("the status of a transfer", () => {
  const message = offer(1);
  const change = (doneBytes: number) => ({ group: "a", position: 1, transfer: { ...message.transfer, doneBytes } });

  it("is read again after a missed event, but never replaces a newer one", async () => {
    const statuses = new Statuses(apiOf(async () => change(2).transfer));
    statuses.handleTransfer(change(1));
    await statuses.handleMessages({ group: "a", from: 0 });
    expect(statuses.of("a", message).doneBytes).toBe(2);
    const reading = statuses.handleMessages({ group: "a", from: 0 });
    statuses.handleTransfer(change(3));
    await reading;
    expect(statuses.of("a", message).doneBytes).toBe(3);
    expect(statuses.of("b", message)).toBe(message.transfer);
  });
});
