// The earlier page that the benchmarks run beside the current one.

import { execFileSync } from "node:child_process";

const BASELINE = "6a4cbfd3";

/** Its markup, script and styles, by the path that serves them. */
export function baselinePage(): Map<string, Buffer> {
  const read = (name: string): Buffer => execFileSync("git", ["show", `${BASELINE}:relay/page/${name}`]);
  return new Map([
    ["/p", read("index.html")],
    ["/p/page.js", read("page.js")],
    ["/p/page.css", read("page.css")],
  ]);
}
