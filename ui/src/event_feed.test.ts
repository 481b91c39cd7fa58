import { afterEach, expect, it, vi } from "vitest";
import { type Batch, makeListen } from "./event_feed";

afterEach(() => vi.useRealTimers());

/** A feed whose app gives these answers, and then none. */
function feedOf(...answers: (Batch | Error)[]) {
  vi.useFakeTimers();
  const nextEvents = vi.fn<(from: number | null) => Promise<Batch>>(() => {
    const answer = answers.shift();
    if (answer instanceof Error) return Promise.reject(answer);
    return new Promise((resolve) => answer && setTimeout(() => resolve(answer), 1));
  });
  const options = { nextEvents, onLost: vi.fn(), onError: vi.fn() };
  return { ...options, listen: makeListen(options) };
}

it("passes events on in order, although a call and a handler fail", async () => {
  const events: Batch["events"] = [
    ["view", 1],
    ["messages", 2],
    ["view", 3],
  ];
  const feed = feedOf({ events: [], next: 7 }, new Error("aborted"), { events, next: 10 });
  const seen: unknown[] = [];
  void feed.listen("view", (payload) => seen.push(payload));
  void feed.listen("messages", () => {
    throw new Error("a fault");
  });
  await vi.runAllTimersAsync();
  expect(seen).toEqual([1, 3]);
  expect(feed.nextEvents.mock.calls.flat()).toEqual([null, 7, 7, 10]);
  expect([feed.onError.mock.calls.length, feed.onLost.mock.calls.length]).toEqual([2, 0]);
});

it("stops when events were dropped", async () => {
  const feed = feedOf({ events: [], next: 0 }, { events: null, next: 900 });
  void feed.listen("view", () => undefined);
  await vi.runAllTimersAsync();
  expect(feed.onLost).toHaveBeenCalledOnce();
  expect(feed.nextEvents).toHaveBeenCalledTimes(2);
});
