import { expect, it, vi } from "vitest";
import { Lookahead } from "./lookahead";

it("prepares each item once, within its depth and before the end, and follows a jump", async () => {
  const prepare = vi.fn((index: number) => Promise.resolve(index));
  const items = new Lookahead(prepare, 2, 10);
  for (const index of [0, 1, 8, 9, 3]) expect(await items.take(index)).toBe(index);
  expect(prepare.mock.calls.flat()).toEqual([0, 1, 2, 3, 8, 9, 3, 4, 5]);
});

it("reports a failure only when its item is taken", async () => {
  const items = new Lookahead((index) => (index > 0 ? Promise.reject(new Error("full")) : Promise.resolve(0)), 2, 9);
  expect(await items.take(0)).toBe(0);
  await expect(items.take(1)).rejects.toThrow("full");
});
