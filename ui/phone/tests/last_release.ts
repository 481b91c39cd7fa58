// The page of release 0.3, which tests and benchmarks run beside the current one.

import { execFileSync } from "node:child_process";

export const LAST_RELEASE = "6a4cbfd3";

/** Its markup, script and styles, by the path that serves them. */
export function lastReleasePage(): Map<string, Buffer> {
  const read = (name: string): Buffer => execFileSync("git", ["show", `${LAST_RELEASE}:relay/page/${name}`]);
  return new Map([
    ["/p", read("index.html")],
    ["/p/page.js", read("page.js")],
    ["/p/page.css", read("page.css")],
  ]);
}
