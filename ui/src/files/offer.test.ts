import { describe, expect, it } from "vitest";
import { splitName, thumbnailSize } from "./offer";

describe("a file's name", () => {
  it.each([
    ["report.pdf", "report", ".pdf"],
    ["backup.tar.gz", "backup", ".tar.gz"],
    ["photo.jpg.exe", "photo.jpg", ".exe"],
    ["photo\u202egpj.exe", "photogpj", ".exe"],
    [`photo.jpg${" ".repeat(200)}.exe`, "photo.jpg ", ".exe"],
    [`${"a".repeat(300)}.settingcontent-ms`, "a".repeat(300), ".settingcontent-ms"],
    ["Makefile", "Makefile", ""],
  ])("keeps its last extension apart: %s", (name, stem, extension) => {
    expect(splitName(name)).toEqual({ stem, extension });
  });

  it("has no extension if it is a folder's", () => {
    expect(splitName("v1.2", true)).toEqual({ stem: "v1.2", extension: "" });
  });
});

describe("an inline image", () => {
  it.each([
    [4000, 3000, 320, 240],
    [3000, 4000, 240, 320],
    [32, 32, 32, 32],
    [1, 4_294_967_295, 1, 320],
  ])("of %i by %i takes %i by %i", (width, height, shownWidth, shownHeight) => {
    expect(thumbnailSize({ jpegBase64: "", width, height })).toEqual({ width: shownWidth, height: shownHeight });
  });
});
