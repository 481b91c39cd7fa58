import { expect, it } from "vitest";
import { FILES_MAX } from "../files/limit";
import { readContent } from "./content";

function read(fields: Record<string, string>, files: File[] = []): ReturnType<typeof readContent> {
  const form = new FormData();
  for (const [name, value] of Object.entries(fields)) form.append(name, value);
  for (const file of files) form.append("files", file);
  return readContent(form);
}

it.each([
  [{ title: "Trains", text: "", url: "https://a.example" }, "Trains\nhttps://a.example"],
  [{ title: "Trains", text: "Trains:\r\nhttps://a.example", url: "https://a.example" }, "Trains:\nhttps://a.example"],
  [{ title: "same", text: "same" }, "same"],
])("the fields %j become %j", (fields, text) => {
  expect(read(fields)).toEqual({ text, files: [] });
});

it("refuses a share with nothing or with too many files", () => {
  const files = Array.from({ length: FILES_MAX + 1 }, () => new File([], "empty"));
  expect(read({ text: " ", files: "no file" }, [new File([], "")])).toBe("empty");
  expect(read({}, files)).toBe("tooMany");
  expect(read({}, files.slice(1))).toHaveProperty("files.length", FILES_MAX);
});
