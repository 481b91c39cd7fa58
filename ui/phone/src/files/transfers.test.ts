import { expect, it, vi } from "vitest";
import type { Wanted } from "./download";
import type { ChunkRoutes } from "./routes";
import type { FileStore } from "./store";
import { Transfers } from "./transfers";

it("keeps apart the downloads of one transfer id in two groups", () => {
  const store = { putRecord: () => new Promise(() => {}), records: () => Promise.resolve([]) } as unknown as FileStore;
  const transfers = new Transfers(store, {} as ChunkRoutes, vi.fn(), vi.fn(), vi.fn());
  const access = { transfer: "id", key: "", signer: "", listingBytes: 1, contentBytes: 5 };
  const wanted: Wanted = { group: "home", access, name: "a.txt", offset: 1, bytes: 5 };
  transfers.download({ ...wanted, group: "work" });
  const download = transfers.download(wanted);
  expect(download.wanted.group).toBe("home");
  expect(transfers.download(wanted)).toBe(download);
  expect(transfers.downloads(wanted)).toEqual([download]);
});
