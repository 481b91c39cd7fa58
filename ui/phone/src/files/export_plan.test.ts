import { expect, it } from "vitest";
import { batchLength } from "./export_plan";

it.each([
  ["Android", "share", 1, 10],
  ["Android", "share", 20, 2],
  ["Android", "download", 20, 30],
  ["iOS", "share", 1, 30],
  ["iOS", "share", 50, 4],
  ["iOS", "share", 300, 1],
  ["iOS", "download", 1, 1],
] as const)("on %s, one tap to %s 30 files of %i MB takes %i", (system, outlet, megabytes, expected) => {
  const platform = { isIos: system === "iOS", isStandalone: false, sharesFiles: true };
  expect(batchLength(Array<number>(30).fill(megabytes * 1e6), outlet, platform)).toBe(expected);
});
