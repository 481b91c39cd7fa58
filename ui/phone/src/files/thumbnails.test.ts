import { expect, it, vi } from "vitest";
import type { FileStore } from "./store";
import { Thumbnails } from "./thumbnails";

it("asks again for the missing thumbnails of a revised group only", async () => {
  const store = { thumbnail: () => Promise.resolve(undefined) } as unknown as FileStore;
  const [thumbnails, ask] = [new Thumbnails(store, vi.fn()), vi.fn()];
  thumbnails.url("home", "transfer", ask);
  await vi.waitFor(() => expect(ask).toHaveBeenCalledTimes(1));
  thumbnails.askAgain("work");
  thumbnails.askAgain("home");
  expect(ask).toHaveBeenCalledTimes(2);
});

it("forgets a thumbnail that a revision has erased from the store", async () => {
  let stored: string | undefined = "";
  const store = { thumbnail: () => Promise.resolve(stored) } as unknown as FileStore;
  const [thumbnails, ask] = [new Thumbnails(store, vi.fn()), vi.fn()];
  await vi.waitFor(() => expect(thumbnails.url("home", "transfer", ask)).toBeNull());
  stored = undefined;
  thumbnails.askAgain("home");
  await vi.waitFor(() => expect(thumbnails.url("home", "transfer", ask)).toBeUndefined());
});
