import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ScreenWakeLock } from "./wake_lock";

const [request, release, ondenied] = [vi.fn(), vi.fn(), vi.fn()];
let sentinel: EventTarget;
let lock: ScreenWakeLock;

beforeEach(() => {
  vi.resetAllMocks();
  sentinel = Object.assign(new EventTarget(), { release });
  request.mockResolvedValue(sentinel);
  vi.stubGlobal("navigator", { wakeLock: { request } });
  vi.stubGlobal("document", { visibilityState: "visible" });
  lock = new ScreenWakeLock(ondenied);
});

afterEach(() => vi.unstubAllGlobals());

it("releases a lock that is granted after the transfer has ended", async () => {
  for (const isNeeded of [true, true, false]) lock.set(isNeeded);
  await setImmediate();
  expect(request).toHaveBeenCalledOnce();
  expect(release).toHaveBeenCalledOnce();
});

it("asks again after the browser has released the lock", async () => {
  lock.set(true);
  await setImmediate();
  sentinel.dispatchEvent(new Event("release"));
  lock.set(true);
  expect(request).toHaveBeenCalledTimes(2);
});

it("reports a refusal, and doesn't ask again at each chunk", async () => {
  request.mockRejectedValue(new DOMException("low battery", "NotAllowedError"));
  lock.set(true);
  await setImmediate();
  lock.set(true);
  expect(lock.isDenied).toBe(true);
  expect(request).toHaveBeenCalledOnce();
  expect(ondenied).toHaveBeenCalledOnce();
});
