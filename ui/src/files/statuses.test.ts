import { describe, expect, it } from "vitest";
import { makeApi } from "../api";
import { fileMessage, item } from "../samples/files";
import { group } from "../samples/view";
import { Statuses } from "./statuses";

const offer = (position: number) => fileMessage(group("a", "A", []), position, 0, { items: [item("a.bin", 1)] });
const apiOf = (call: (args: object) => Promise<unknown>) =>
  makeApi({ call: (_, args) => call(args), listen: () => Promise.resolve() });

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
