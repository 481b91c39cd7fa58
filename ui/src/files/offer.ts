// How the files of a message are named and sized on the screen. Pure.

import type { FileItem } from "../bindings/FileItem";
import type { MessageView } from "../bindings/MessageView";
import type { ThumbnailView } from "../bindings/ThumbnailView";
import { cleanName } from "../names";
import { formatBytes, t } from "../text";
import { extensionOf, isAlbumName, isVideoName } from "./media";

export type FileMessage = Extract<MessageView, { kind: "files" }>;

/** Longer than any extension that a system runs, such as ".settingcontent-ms". */
const ENDING = /(?:\.tar)?\.[^.]{1,20}$/u;
const THUMBNAIL_SIDE_MAX = 320;

export function isFileMessage(message: MessageView): message is FileMessage {
  return message.kind === "files";
}

/** Splits a name into the part that may be cut short and the extension, which never is. */
export function splitName(raw: string, isFolder = false): { stem: string; extension: string } {
  const name = cleanName(raw, Infinity);
  const extension = isFolder ? "" : (ENDING.exec(name)?.[0] ?? "");
  return { stem: name.slice(0, name.length - extension.length), extension };
}

/** The whole name for a tooltip, with the extension at the right whatever the direction of the rest. */
export function isolatedName(raw: string, isFolder: boolean): string {
  const { stem, extension } = splitName(raw, isFolder);
  return `\u2066\u2068${stem}\u2069${extension}\u2069`;
}

/** The only top-level item, if there is just one. */
export function onlyItem({ items, itemCount }: FileMessage): FileItem | null {
  return itemCount === 1 ? (items[0] ?? null) : null;
}

function onlyFileName(message: FileMessage): string | null {
  const item = onlyItem(message);
  return item === null || item.isFolder ? null : item.name;
}

export function isPhotoOrVideo(message: FileMessage): boolean {
  return message.thumbnail !== null || isAlbumName(onlyFileName(message));
}

export function isVideo(message: FileMessage): boolean {
  return isVideoName(onlyFileName(message));
}

/** Whether the app can be expected to decode it. A phone draws thumbnails of further formats. */
export function isDecodable(message: FileMessage): boolean {
  const isOtherFormat = ["avif", "heic", "heif"].includes(extensionOf(onlyFileName(message)));
  return message.thumbnail !== null && !isVideo(message) && !isOtherFormat;
}

/** The name of the only item, or else how many there are. */
export function offerTitle(message: FileMessage): string {
  const item = onlyItem(message);
  return item === null ? t("files-items", { count: message.itemCount }) : cleanName(item.name, Infinity);
}

/** The size, after the number of files if there are folders. */
export function sizeLine(bytes: number, fileCount: number | null): string {
  return joinFacts([fileCount === null ? null : t("files-count", { count: fileCount }), formatBytes(bytes)]);
}

export function offerSize({ bytes, fileCount, itemCount, items }: FileMessage): string {
  return sizeLine(bytes, fileCount !== itemCount || items.some(({ isFolder }) => isFolder) ? fileCount : null);
}

/** Joins short facts into a line. Each keeps its own direction. */
export function joinFacts(facts: (string | null)[]): string {
  return facts.flatMap((fact) => (fact === null ? [] : [`\u2068${fact}\u2069`])).join(" · ");
}

/** Always declared as JPEG, so that the bytes can't be read as SVG. */
export function thumbnailUrl({ jpegBase64 }: ThumbnailView): string {
  return `data:image/jpeg;base64,${jpegBase64}`;
}

/** The size of an inline image in CSS pixels, known before it is decoded. Never enlarged. */
export function thumbnailSize({ width, height }: ThumbnailView): { width: number; height: number } {
  const scale = Math.min(1, THUMBNAIL_SIDE_MAX / Math.max(width, height));
  return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)) };
}
