import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { TAP_MS_MAX, TapGuard } from "./tap_guard";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.each(["click", "pointercancel"])("runs only the newest redraw of a press, at its %s", (end) => {
  const area = new EventTarget();
  const guard = new TapGuard(area);
  const drawn: string[] = [];
  area.dispatchEvent(new Event("pointerdown"));
  guard.run(() => drawn.push("outdated"));
  guard.run(() => drawn.push("newest"));
  area.dispatchEvent(new Event("pointerup"));
  expect(drawn).toEqual([]);
  area.dispatchEvent(new Event(end));
  guard.run(() => drawn.push("afterwards"));
  area.dispatchEvent(new Event(end));
  expect(drawn).toEqual(["newest", "afterwards"]);
  expect(vi.getTimerCount()).toBe(0);
});

it("stops waiting for a click that never comes, despite further presses", () => {
  const area = new EventTarget();
  const guard = new TapGuard(area);
  const redraw = vi.fn();
  area.dispatchEvent(new Event("pointerdown"));
  guard.run(redraw);
  vi.advanceTimersByTime(TAP_MS_MAX - 1);
  area.dispatchEvent(new Event("pointerdown"));
  expect(redraw).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(redraw).toHaveBeenCalledOnce();
});
