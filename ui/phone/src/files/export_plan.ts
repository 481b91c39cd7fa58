// Decides how files leave the page: through the share sheet or as downloads, and how many per tap. Pure.

import { IOS_DOWNLOAD_BYTES, SHARE_BYTES_MAX, SHARE_FILES_MAX } from "./limit";

export interface Platform {
  isIos: boolean;
  /** Whether the page was opened from the home screen, without the browser's bars. */
  isStandalone: boolean;
  /** Whether `navigator.share` takes files. It exists only over HTTPS. */
  sharesFiles: boolean;
}

export type Outlet = "share" | "download";

/** On iOS, only the share sheet reaches the photo library. Android's has no entry for saving. */
export function savingOutlet({ isIos, sharesFiles }: Platform): Outlet {
  return isIos && sharesFiles ? "share" : "download";
}

/** A download can fail there, or cover the page with no way back (WebKit bugs 236943 and 275288). */
export function isDownloadUnreliable({ isIos, isStandalone }: Platform): boolean {
  return isIos && isStandalone;
}

/** How many of the files with these sizes one tap hands over; at least one. */
export function batchLength(sizes: readonly number[], outlet: Outlet, { isIos }: Platform): number {
  // In Safari, each download cancels the one that the user hasn't confirmed yet.
  if (outlet === "download") return isIos ? 1 : sizes.length;
  const [filesMax, bytesMax] = isIos ? [Infinity, IOS_DOWNLOAD_BYTES] : [SHARE_FILES_MAX, SHARE_BYTES_MAX];
  let bytes = 0;
  const fitting = sizes.slice(0, filesMax).filter((size) => (bytes += size) <= bytesMax);
  return Math.max(1, fitting.length);
}
