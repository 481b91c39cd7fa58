// Hands a downloaded file to the browser.

import { isIos, isStandalone } from "../device";
import { h } from "../dom";
import type { Platform } from "./export_plan";
import { OPAQUE_TYPE } from "./media_type";
import { safeName } from "./name";

/** Safari reads the URL only after the user has confirmed the download. */
const URL_LIFE_MS = 10 * 60_000;

/** The type is always opaque, so that no browser renders or runs the file on this origin. */
export function saveAs(name: string, content: Blob): void {
  const href = URL.createObjectURL(new Blob([content], { type: OPAQUE_TYPE }));
  h("a", { href, download: safeName(name) }).click();
  setTimeout(() => URL.revokeObjectURL(href), URL_LIFE_MS);
}

export function platform(): Platform {
  // Firefox has a share sheet that takes no files.
  const files = [new File(["0"], "photo.jpg", { type: "image/jpeg" })];
  const sharesFiles = "canShare" in navigator && navigator.canShare({ files });
  return { isIos: isIos(), isStandalone: isStandalone(), sharesFiles };
}
