import { describe, expect, it } from "vitest";
import { type Block, formatText, preview } from "./formatting";

/** Code in square brackets, links in angle brackets. */
function outline(blocks: Block[] | null): string[] | undefined {
  const brackets = { text: ["", ""], code: ["[", "]"], link: ["<", ">"] };
  return blocks?.map((block) =>
    block.kind === "code"
      ? `${block.language}[${block.lines.join("|")}]`
      : block.spans.map(({ kind, text }) => brackets[kind].join(text)).join(""),
  );
}

describe("formatText", () => {
  it.each([
    ["run `ls -l` now", ["run [ls -l] now"]],
    ["`a` and `b`", ["[a] and [b]"]],
    ["``a`b`` ```c```", ["[a`b] [c]"]],
    ["运行`ls`吧", ["运行[ls]吧"]],
    ["`https://example.org` www.example.org", ["[https://example.org] <www.example.org>"]],
    ["a\n```sh\n  cd `pwd`\n\nls\n```\nb", ["a", "sh[  cd `pwd`||ls]", "b"]],
    ["```\r\nx\r\n```\r\n", ["[x\r]", ""]],
    ["```\na\n```\n```\nb", ["[a]", "```", "b"]],
  ])("finds the code in %j", (text, expected) => {
    expect(outline(formatText(text))).toEqual(expected);
  });

  it.each([
    "a ` b",
    "don`t, it`s fine",
    "`a\nb`",
    "``a`",
    "```\nnever closed",
    "```these words would be hidden\nx\n```",
    "<b>*bold*</b> _x_ [a](javascript:b) &amp;",
  ])("leaves %j as it is", (text) => {
    expect(outline(formatText(text))).toEqual(text.split("\n"));
  });

  it("drops nothing but backticks and line breaks", () => {
    const parts = ["`", "``", "```", "```js", "\n", "\n", " x", "👍", "www.example.org", "http://a.b/", "."];
    const visible = (text: string): string => text.replace(/[`\n]/g, "");
    let seed = 11;
    for (let round = 0; round < 2000; round += 1) {
      let text = "";
      for (let index = 0; index < 14; index += 1) {
        seed = (seed * 48_271) % 2_147_483_647;
        text += parts[seed % parts.length] ?? "";
      }
      const shown = formatText(text).flatMap((block) =>
        block.kind === "code" ? [block.language, ...block.lines] : block.spans.map((span) => span.text),
      );
      expect(visible(shown.join(""))).toBe(visible(text));
    }
  });

  // Many times the longest message: quadratic work would time out.
  it("takes linear time for unclosed fences and backticks", () => {
    expect(formatText("```a\n".repeat(100_000))).toHaveLength(100_001);
    expect(formatText("a`".repeat(200_000))).toHaveLength(1);
  });
});

describe("preview", () => {
  const shown = (text: string): string[] | undefined => outline(preview(formatText(text)));

  it("is null for a message that fits", () => {
    expect(shown("x".repeat(2400))).toBeUndefined();
    expect(shown("\n".repeat(29))).toBeUndefined();
  });

  it("bounds lines, characters and blocks", () => {
    expect(shown("\n".repeat(30))).toHaveLength(30);
    expect(shown(`${"x".repeat(2399)}👍\nnext`)).toEqual(["x".repeat(2399)]);
    expect(shown("```\n```\n".repeat(1000))).toHaveLength(30);
  });

  it("keeps a cut code block as code", () => {
    expect(shown(`\`\`\`\n${"a\n".repeat(100)}\`\`\``)).toEqual([`[${Array(29).fill("a").join("|")}]`]);
  });

  it("keeps the target of a cut link", () => {
    const [line] = preview(formatText(`${" ".repeat(2380)}https://bank.example.org/x`)) ?? [];
    const link = { kind: "link", text: "https://bank.example", url: "https://bank.example.org/x" };
    expect(line?.kind === "line" && line.spans.at(-1)).toEqual(link);
  });
});
