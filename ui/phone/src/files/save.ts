// Hands a downloaded file to the browser.

import { h } from "../dom";
import { safeName } from "./name";

/** Safari reads the URL only after the user has confirmed the download. */
const URL_LIFE_MS = 10 * 60_000;

/** The type is always opaque, so that no browser renders or runs the file on this origin. */
export function saveAs(name: string, content: Blob): void {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  h("a", { href, download: safeName(name) }).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFE_MS);
}
