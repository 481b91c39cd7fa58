import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { collapseKey, type FromPhone, readBody } from "../feed";
import { utf8 } from "../link/bytes";
import { ntfyLink } from "./feed";

const path = new URL("../../../../protocol/src/link/feed/notifications/vectors.json", import.meta.url);
const vectors = JSON.parse(readFileSync(path, "utf8")) as {
  groups: object;
  answers: object[];
  textParts: object[];
  requests: FromPhone[];
};
const read = (body: object): unknown => readBody(utf8(JSON.stringify(body)));

it("reads the computer's vectors", () => {
  expect(read(vectors.groups)).toEqual({ ...vectors.groups, abilities: undefined });
  const bodies = [...vectors.answers, ...vectors.textParts];
  expect(bodies.map(read)).toEqual(bodies);
});

it("takes an unknown outcome for a failure, and ignores a part without an offset", () => {
  expect(read({ type: "pushTested", outcome: "newer" })).toEqual({ type: "pushTested", outcome: "refused" });
  expect(read({ type: "textPart", group: "home", position: 1, offset: -1 })).toBeNull();
});

it("sends subscriptions and seen positions as states", () => {
  expect(vectors.requests.map(collapseKey)).toEqual(["push", "push", "seen:home", null]);
});

it.each([
  ["https://ntfy.example/my-topic", "ntfy://ntfy.example/my-topic"],
  ["http://192.0.2.7:8080/a_1", "ntfy://192.0.2.7:8080/a_1?secure=false"],
  ["https://home.example/ntfy/topic", null],
  ["javascript://home.example/topic", null],
])("the topic %s has the link %s", (topic, link) => {
  expect(ntfyLink(topic)).toBe(link);
});
