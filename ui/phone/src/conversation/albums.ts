// Combines photos and videos that were sent together into one row. Pure.
//
// The rule is that of client/src/groups/albums.rs. The page applies it itself, because it also shows
// photos that the computer doesn't have yet. It knows when a message arrived, not when it was sent.

import { isAlbumName, isVideoName } from "../../../src/files/media";
import { isFinal } from "../files/feed";
import { IMAGE_BYTES_MAX } from "../files/limit";
import { singleFile } from "../files/words";
import type { KeptMessage } from "../history";
import { addresseesOf, type ConversationRow, filesOf, type LineRow } from "../rows";

/** The longest time between two photos of an album. */
export const GAP_MS_MAX = 5_000;
/** The same for photos from a phone, which share a slow connection with earlier uploads. */
export const PHONE_GAP_MS_MAX = 60_000;

type Row = ConversationRow | LineRow;
type IsFromHere = (message: KeptMessage) => boolean;

export function withAlbums(rows: readonly Row[], isFromHere: IsFromHere): Row[] {
  const runs: [Row, ...Row[]][] = [];
  for (const row of rows) {
    const run = runs.at(-1);
    const before = run?.at(-1);
    if (isPhoto(before) && isPhoto(row) && continues(before, row, isFromHere)) run?.push(row);
    else runs.push([row]);
  }
  return runs.map((run) => {
    if (run.length === 1) return run[0];
    const album = run.filter(isPhoto);
    const state = album.map((photo) => photo.id + photo.state).join();
    const isFirstNew = album.some((photo) => photo.isFirstNew);
    return { ...run[0], album, state, isFirstNew, mergedIds: album.map(({ id }) => id) };
  });
}

/** A photo that has failed or is too large to be viewed keeps its own row, which says why. */
function isPhoto(row: Row | undefined): row is ConversationRow {
  if (row === undefined || !("message" in row)) return false;
  const files = filesOf(row);
  const name = files === undefined ? null : singleFile(files);
  if (files === undefined || name === null || (files.image === null && !isAlbumName(name))) return false;
  const hasFailed = row.own?.state === "failed" || row.kept?.delivery?.state === "failed" || isFinal(files.state);
  return !hasFailed && (isVideoName(name) || files.contentBytes <= IMAGE_BYTES_MAX);
}

function continues(before: ConversationRow, row: ConversationRow, isFromHere: IsFromHere): boolean {
  const { kept, message, dayMs } = row;
  const isBare = filesOf(row)?.caption === "" && !kept?.details?.quote;
  const isAdjacent = dayMs === null && kept?.afterGap !== true;
  const isAlike =
    before.kept === null || (kept === null ? isFromHere(before.kept) : source(before.kept) === source(kept));
  const isForSame = JSON.stringify(addresseesOf(before)) === JSON.stringify(addresseesOf(row));
  const gapMs = Math.abs(message.storedAtMs - before.message.storedAtMs);
  return isBare && isAdjacent && isAlike && isForSame && gapMs <= (kept?.via === null ? GAP_MS_MAX : PHONE_GAP_MS_MAX);
}

/** What all photos of an album have in common. */
function source({ own, author, via, details }: KeptMessage): string {
  return JSON.stringify([own, author, via, details?.passedOnBy ?? null, Boolean(details?.expiresAt)]);
}
