import { expect, it } from "vitest";
import { pastedFiles } from "./clipboard";

it.each([
  ["", 1],
  ["https://example.org/cat", 1],
  ["/home/anna/image.png\n", 1],
  ["Milk\t2\nEggs\t6", 0],
])("a paste of an image with the text %j has %i files", (text, count) => {
  expect(pastedFiles([new File([], "image.png")], text)).toHaveLength(count);
});
