import { expect, it, vi } from "vitest";
import { forgetTransfer } from "../files/store";
import type { Payload } from "../link/payload";
import type { Stores } from "./database";
import { deliver } from "./delivered";

vi.mock("../files/store");
vi.mock("../feed", async (original) => ({ ...(await original<object>()), readBody: (body: unknown) => body }));
vi.mock("./database", () => ({ done: (result: unknown) => Promise.resolve(result) }));

it("forgets the files of a passed-on offer when its author's own copy replaces it", async () => {
  const own = { position: 1, files: { transfer: "id" } };
  const passedOn = { ...own, details: { passedOnBy: "Admitter" } };
  const of = (() => ({ get: () => passedOn, put: vi.fn(), delete: vi.fn() })) as unknown as Stores;
  const change = (message: object): Promise<void> =>
    deliver({ body: { type: "changed", group: "home", messages: [message] } } as unknown as Payload, of);
  await change(passedOn);
  expect(forgetTransfer).not.toHaveBeenCalled();
  await change(own);
  expect(forgetTransfer).toHaveBeenCalledWith(of, "home", "id", null);
});
