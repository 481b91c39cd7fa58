// The rules of docs/wire/link-keys.md, between two clients with stores of their own.

import { describe, expect, it } from "vitest";
import { keys, keysAt, LINK_ID, LINK_KEY, pair, settle, Side } from "../../tests/side";
import type { LinkRequest } from "./answer";
import { fromUtf8 } from "./bytes";
import { open } from "./envelope";
import { ACK_DELAY_MS, DAY_MS, EPOCH_JUMP_MAX, EPOCH_ROWS_MAX } from "./limit";
import { decodePayload } from "./payload";
import type { LinkRow } from "./step";
import { currentRow, type FixedKeyRow } from "./stored_row";

type Put = Extract<LinkRequest, { is: "put" }>;

/** A link that records every envelope. */
function recorded(): ReturnType<typeof pair> & { puts: Put[] } {
  const link = pair();
  const puts: Put[] = [];
  for (const side of [link.a, link.b]) {
    side.network = (request, perform) => {
      if (request.is === "put") puts.push(request);
      return perform();
    };
  }
  return { ...link, puts };
}

/** The recorded texts that the stores of `sides` open. */
function exposed(puts: Put[], ...sides: Side[]): string[] {
  const texts = sides.flatMap(({ durable }) =>
    puts.flatMap(({ direction, sequence, bytes }) => {
      const opened = open(durable.row.keys, direction, sequence, null, bytes);
      const payload = opened.is === "ok" ? decodePayload(opened.payload) : null;
      return payload?.kind === "msg" ? [fromUtf8(payload.body) ?? ""] : [];
    }),
  );
  return [...new Set(texts)];
}

/** Both sides write each text, and wait for its acknowledgement. */
function talk(a: Side, b: Side, ...texts: string[]): void {
  for (const text of texts) {
    a.send(text);
    b.send(text);
    settle(a, b);
  }
}

function expectSettled(...sides: Side[]): void {
  for (const side of sides) side.crashIn = Number.POSITIVE_INFINITY;
  // A start in the last round leaves an acknowledgement to collect.
  for (const side of sides) side.fetch();
  for (const side of sides) {
    expect([side.durable.outbox, side.slots(), side.failed, side.link.status().skipped]).toEqual([[], [], [], 0]);
  }
}

function restartWith(side: Side, fields: Partial<LinkRow>): void {
  side.restore({ ...side.durable, row: { ...side.durable.row, ...fields } });
}

/** The row as 0.2 would have stored it. */
function released(row: LinkRow): FixedKeyRow {
  const fields = Object.entries(row).filter(([name]) => !["keys", "epochs", "isWriteKeyUsed"].includes(name));
  return { ...Object.fromEntries(fields), linkKey: LINK_KEY, linkId: LINK_ID } as FixedKeyRow;
}

describe("a message's key", () => {
  it("is erased on both sides after three envelopes, and the link is then silent", () => {
    const { a, b, puts } = recorded();
    talk(a, b, "first");
    const before = puts.length;
    a.send("second");
    expect(exposed(puts, a, b)).toEqual(["second"]);
    settle(a, b);
    expect(exposed(puts, a, b)).toEqual([]);
    for (const side of [a, b]) side.later(DAY_MS);
    settle(a, b);
    expect(puts.length - before).toBe(3);
    expect(b.link.address).toEqual({ mailbox: keys.mailbox, token: keys.token });
  });

  it("stays with the reader until the writer has used a later one", () => {
    const { a, b, puts } = recorded();
    talk(a, b, "first");
    a.send("second");
    settle(b);
    b.later(20 * DAY_MS);
    expect(exposed(puts, b)).toEqual(["second"]);
  });

  it("is erased although the outbox is never empty", () => {
    const { a, b, puts } = recorded();
    const texts = Array.from({ length: EPOCH_ROWS_MAX + 2 }, (_, index) => String(index));
    for (const text of texts) {
      a.send(text);
      a.fetch();
      expect(a.durable.outbox).toHaveLength(1);
      b.fetch();
      b.later(ACK_DELAY_MS);
    }
    expect([b.delivered, exposed(puts, a, b)]).toEqual([texts, texts.slice(EPOCH_ROWS_MAX)]);
  });

  it("is erased although the relay loses the envelope of the next epoch", () => {
    const { a, b, door, puts } = recorded();
    talk(a, b, "first");
    b.send("second");
    settle(a);
    settle(b);
    door.mailboxes.clear();
    settle(a, b);
    expect(exposed(puts, a, b)).toEqual([]);
  });

  it.each(["a", "b"] as const)("is erased, and nothing is lost, wherever %s crashes", (role) => {
    const texts = ["one", "two"];
    for (let line = 0, hasCrashed = true; hasCrashed; line += 1) {
      const link = recorded();
      const { a, b, puts, [role]: side } = link;
      side.crashIn = line;
      for (const text of texts) {
        // A user whose text wasn't stored writes it again.
        for (const writer of [a, b]) while (writer.durable.outbox.length === 0) writer.send(text);
        settle(a, b);
      }
      hasCrashed = side.crashIn === Number.POSITIVE_INFINITY;
      expect([line, a.delivered, b.delivered, exposed(puts, a, b)]).toEqual([line, texts, texts, []]);
      expectSettled(a, b);
    }
  });
});

describe("an existing pairing", () => {
  it("keeps version 1 until the other device agrees", () => {
    const { a, b, puts } = recorded();
    restartWith(a, { epochs: "off" });
    talk(a, b, "one", "two");
    expect(new Set(puts.map(({ bytes }) => bytes[0]))).toEqual(new Set([1]));
    restartWith(a, { epochs: "offered" });
    talk(a, b, "three");
    expect([b.delivered, exposed(puts, a, b)]).toEqual([["one", "two", "three"], []]);
  });

  it("is converted with all its fields, and without its link key", () => {
    const { a, b } = pair();
    restartWith(a, { epochs: "off" });
    talk(a, b, "one");
    const { row } = b.durable;
    expect(currentRow(released(row), "offered")).toEqual({ ...row, isWriteKeyUsed: false });
  });

  it("upgrades while it is idle", () => {
    const { a, b, puts } = recorded();
    restartWith(b, { epochs: "off" });
    talk(a, b, "one");
    expect(exposed(puts, a, b)).toEqual(["one"]);
    restartWith(b, currentRow(released(b.durable.row), "offered"));
    settle(a, b);
    expect(exposed(puts, a, b)).toEqual([]);
  });
});

describe("after a restore", () => {
  it.each([
    ["before the agreement", []],
    ["in a later epoch", ["zero"]],
  ])("from a copy made %s, a side catches up and resends, wherever it crashes", (_, earlier) => {
    for (let line = 0, hasCrashed = true; hasCrashed; line += 1) {
      const { a, b, puts } = recorded();
      talk(a, b, ...earlier);
      const copy = structuredClone(b.durable);
      talk(a, b, "one", "two");
      b.restore(copy);
      b.send("three");
      b.send("four");
      b.crashIn = line;
      settle(a, b);
      hasCrashed = b.crashIn === Number.POSITIVE_INFINITY;
      expect([line, a.delivered, exposed(puts, a, b)]).toEqual([line, [...earlier, "one", "two", "three", "four"], []]);
      expectSettled(a, b);
    }
  });

  it("a reader erases its old key without waiting for a message", () => {
    const { a, b, puts } = recorded();
    talk(a, b, "one");
    const copy = structuredClone(b.durable);
    a.send("two");
    settle(a, b);
    b.restore(copy);
    expect(exposed(puts, b)).toEqual(["two"]);
    settle(a, b);
    expect(exposed(puts, b)).toEqual([]);
  });

  it("two sides that have each erased the other's key recover", () => {
    const { a, b } = pair();
    talk(a, b, "one");
    restartWith(a, { keys: { ...keys, chains: { a2b: keysAt(3).chains.a2b, b2a: keysAt(9).chains.b2a } } });
    restartWith(b, { keys: { ...keys, chains: { a2b: keysAt(7).chains.a2b, b2a: keysAt(4).chains.b2a } } });
    talk(a, b, "two");
    for (const side of [a, b]) expect(side.delivered).toEqual(["one", "two"]);
    expectSettled(a, b);
  });

  it.each([
    [EPOCH_JUMP_MAX - 1, true],
    [EPOCH_JUMP_MAX + 1, false],
  ])("a side that is %i epochs behind recovers: %s", (epoch, recovers) => {
    const { a, b } = pair();
    restartWith(a, { epochs: "agreed", keys: keysAt(epoch, keysAt(1)) });
    b.send("late");
    settle(a, b);
    const outcome = [a.delivered, b.durable.outbox.length, b.link.status().skipped];
    expect(outcome).toEqual(recovers ? [["late"], 0, 0] : [[], 1, 1]);
  });

  it("a relay's stale copies are pruned without a report, and get one answer", () => {
    const { a, b, door, puts } = recorded();
    for (const text of ["one", "two", "three"]) a.send(text);
    const backup = door.copy();
    settle(a, b);
    door.mailboxes = backup;
    const before = puts.length;
    settle(b);
    expect(puts.length - before).toBe(1);
    settle(a, b);
    expect(b.delivered).toEqual(["one", "two", "three"]);
    expectSettled(a, b);
  });

  it("a repeated envelope doesn't count as the answer to the restored side", () => {
    const { a, b } = pair();
    const copy = structuredClone(a.durable);
    talk(a, b, "one");
    a.send("two");
    b.fetch();
    b.network = (request, perform) => {
      const answer = perform();
      return request.is === "put" ? { is: "noAnswer" } : answer;
    };
    b.later(ACK_DELAY_MS);
    a.fetch();
    a.restore(copy);
    a.send("three");
    b.network = (_, perform) => perform();
    b.fetch();
    settle(a, b);
    expect(b.delivered).toEqual(["one", "two", "three"]);
  });
});

it("a tab's late request under an erased key loses and repeats nothing", () => {
  const { a, b: frozen, door } = pair();
  talk(a, frozen, "one");
  let late = (): unknown => expect.unreachable();
  frozen.network = (request, perform) => {
    if (request.is !== "put") return perform();
    late = perform;
    return { is: "noAnswer" };
  };
  frozen.send("two");
  const leader = new Side("b", door, frozen.nowMs, frozen.random);
  leader.restore(frozen.durable);
  settle(a, leader);
  // Only a new mailbox still takes the old sequence.
  door.make(keys, a.nowMs);
  expect(late()).toMatchObject({ is: "ok" });
  talk(a, leader, "three");
  expect([a.delivered, leader.delivered]).toEqual([["one", "two", "three"], ["three"]]);
  expectSettled(a, leader);
});
