import { describe, expect, it } from "vitest";
import { makeApi } from "../api";
import { Reception } from "./reception.svelte";

const ARGS = { code: "7-velvet-cottage-abbey", relay: "relay.example.org" };

/** An app that answers the commands of a text when it is let, and notes what it was asked. */
function begin(): { reception: Reception; asked: string[]; answer: (command: string) => void } {
  const asked: string[] = [];
  const waiting = new Map<string, (answer: unknown) => void>();
  const call = (command: string): Promise<unknown> => {
    asked.push(command);
    return command === "cancel_receiving" ? Promise.resolve() : new Promise((resolve) => waiting.set(command, resolve));
  };
  const reception = new Reception(makeApi({ call, listen: () => Promise.resolve() }));
  return { reception, asked, answer: (command) => waiting.get(command)?.({ text: "Hello" }) };
}

/** The same with a text that has arrived, and whose sender is being told. */
async function arrive(): Promise<ReturnType<typeof begin> & { telling: Promise<void> }> {
  const begun = begin();
  const receiving = begun.reception.receive(ARGS);
  begun.answer("receive_by_code");
  await receiving;
  return { ...begun, telling: begun.reception.tell() };
}

describe("what is received", () => {
  it("is forgotten by the app only once its sender was told", async () => {
    const { reception, asked, answer, telling } = await arrive();
    reception.forget();
    expect(reception.text).toBeNull();
    expect(asked).toEqual(["receive_by_code", "text_shown"]);
    answer("text_shown");
    await telling;
    expect(asked).toEqual(["receive_by_code", "text_shown", "cancel_receiving"]);
  });

  it("takes nothing along that was begun while its sender was told", async () => {
    const { reception, asked, answer, telling } = await arrive();
    reception.forget();
    const second = reception.receive(ARGS);
    answer("text_shown");
    await telling;
    expect(asked).toEqual(["receive_by_code", "text_shown", "receive_by_code"]);
    answer("receive_by_code");
    await second;
    expect(reception.text).toBe("Hello");
  });

  it("isn't shown when it comes after it was given up", async () => {
    const { reception, asked, answer } = begin();
    const receiving = reception.receive(ARGS);
    reception.giveUp();
    answer("receive_by_code");
    await expect(receiving).rejects.toEqual({ code: "code-cancelled", args: {} });
    expect(reception.text).toBeNull();
    expect(asked).toEqual(["receive_by_code", "cancel_receiving"]);
  });
});
