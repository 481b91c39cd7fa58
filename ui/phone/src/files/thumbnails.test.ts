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
