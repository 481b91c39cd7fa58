import { expect, it } from "vitest";
import { readTarget } from "./place";

it.each([
  ["#group=a%20%26b%2B", { is: "group", group: "a &b+" }],
  ["#group=%", { is: "group", group: "%" }],
  ["#share=tooLarge", { is: "share", outcome: "tooLarge" }],
  ["#share=other", { is: "share", outcome: "failed" }],
  ["#v=1&group=home", null],
  ["", null],
])("the fragment %j has the target %j", (fragment, target) => {
  expect(readTarget(fragment)).toEqual(target);
});
