import { afterEach, expect, it, vi } from "vitest";
import { receiveShare } from "./share_target";

const PAGE = "https://home.example/p";

afterEach(() => void vi.unstubAllGlobals());

it.each([
  ["stored", 10, 4, null],
  ["tooLarge", 11, 0, null],
  ["queueFull", 1, 5, null],
  ["noRoom", 1, 0, "QuotaExceededError"],
  ["failed", 1, 0, "UnknownError"],
])("a share is %s with %i bytes, %i waiting and the error %s", async (outcome, bytes, waiting, error) => {
  const keys = Array.from({ length: waiting }, String);
  const put = (key: string): unknown => (error === null ? keys.push(key) : Promise.reject(new DOMException("", error)));
  vi.stubGlobal("caches", { open: () => ({ keys: () => keys, put }) });
  const response = await receiveShare(
    new Request(`${PAGE}/share`, { method: "POST", body: "x".repeat(bytes) }),
    PAGE,
    10,
  );
  expect([response.status, response.headers.get("location")]).toEqual([303, `${PAGE}#share=${outcome}`]);
  expect(keys.length - waiting).toBe(Number(outcome === "stored"));
});
