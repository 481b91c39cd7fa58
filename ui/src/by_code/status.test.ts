import { expect, it } from "vitest";
import type { CodeFiles, TransferState } from "../bindings";
import { codeFiles } from "../samples/by_code";
import { code } from "../samples/codes";
import { routeOf, stageOf } from "./status";

function files(state: TransferState, isDirect: boolean | null, doneBytes: number): CodeFiles {
  const offer = codeFiles("Tickets.pdf");
  return { ...offer, isDirect, transfer: { ...offer.transfer, state, doneBytes, totalBytes: 100, bytesPerSecond: 10 } };
}

it.each([
  ["Waiting for the recipient…", "waiting", files("offered", null, 0)],
  ["Waiting for the recipient to accept…", "passing", files("offered", null, 0)],
  ["Connecting…", "passing", files("uploading", null, 0)],
  ["Sending", "passing", files("uploading", false, 99)],
  ["Waiting for the recipient to finish…", "passing", files("uploading", true, 100)],
  ["Not transferred", "over", files("failed", true, 100)],
  ["Delivered", "done", files("done", true, 100)],
] as const)("the sender reads %s", (words, step, shown) => {
  expect(stageOf(code({ step }), shown)).toBe(words);
});

it("the route shows while connected, and the time left only while bytes move", () => {
  expect(routeOf(files("downloading", null, 0))).toBeNull();
  expect(routeOf(files("downloading", false, 50))).toMatch(/Through a relay.*left/);
  expect(routeOf(files("saving", true, 100))).toMatch(/^.Direct connection.$/);
  expect(routeOf(files("done", true, 100))).toBeNull();
});
