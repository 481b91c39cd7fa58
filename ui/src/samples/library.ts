// A year of a household's photos, files and links, and the sample app's index of them.

import type { GroupView, IndexEntry, IndexPage, MessageView } from "../bindings";
import { isFileMessage, isPhotoOrVideo } from "../files/offer";
import type { Args, SampleState } from "./app";
import { fileMessage, item, kept, type SampleOffer } from "./files";
import { unchanged } from "./messages";

const MB = 1_000_000;
const HOUR_MS = 3_600_000;
const YEAR_MS = 365 * 24 * HOUR_MS;

type Origin = Pick<MessageView, "own" | "via" | "authorId" | "authorName">;

const DESKTOP = { own: false, via: null, authorId: "desktop", authorName: "Desktop" };
const LAPTOP = { own: true, via: null, authorId: "me", authorName: "Laptop" };
const OWN_PHONE = { ...LAPTOP, via: "Fairphone" };
const PASSED_ON = { ...DESKTOP, via: "Moto", passedOnBy: "Desktop" };

const gone = { state: "failed", failure: { code: "file-unavailable", args: { kind: "expired" } } } as const;
const saved = { ...kept, saved: ["/home/anna/Downloads/Tax return.ods"] };

/** The newest messages, oldest first. */
const RECENT: [SampleOffer | string, Origin][] = [
  [{ items: [item("Mietvertrag Müller.pdf", 1.2 * MB)], transfer: kept }, PASSED_ON],
  ["Recipe for Sunday https://example.org/recipes/plum-cake?servings=8", OWN_PHONE],
  [{ items: [item("Old backup.zip", 900 * MB)], transfer: gone }, DESKTOP],
  [{ items: [item("Notes.txt", 812), item("Scans/", 88 * MB), item("Budget.ods", MB)], itemCount: 12 }, DESKTOP],
  ["Trains: www.example.net/timetable and https://bank.example.org.login.secure-account.example.com/", DESKTOP],
  [{ items: [item("Tax return.ods", 0.3 * MB)], own: true, transfer: saved }, LAPTOP],
  [{ items: [item("Holiday 2026/", 4200 * MB)] }, DESKTOP],
  [{ items: [item("Wedding.mkv", 2400 * MB)], transfer: { state: "downloading" } }, DESKTOP],
  [{ items: [item("Ticket.pdf", 0.2 * MB)], caption: "From https://example.org/tickets", transfer: kept }, OWN_PHONE],
  [{ items: [item("Garden.jpg", 3 * MB)], image: [4100, 3000], transfer: gone }, DESKTOP],
  [{ items: [item("IMG_7001.HEIC", 2 * MB)], transfer: kept }, OWN_PHONE],
  [{ items: [item("Birthday.mp4", 80 * MB)], image: [1920, 1080] }, PASSED_ON],
  [{ items: [item("Panorama.jpg", 31 * MB)], image: [9000, 2100] }, DESKTOP],
];

export function yearOfFiles(group: GroupView, nowMs: number, photoCount: number): MessageView[] {
  const photos = Array.from({ length: photoCount }, (_, index) => ({
    ...fileMessage(group, index + 1, nowMs - 24 * HOUR_MS - YEAR_MS * (1 - (index + 1) / photoCount), {
      items: [item(`IMG_${index + 1}.jpg`, 3 * MB)],
      image: [4000 + 47 * (index % 12), 3000],
      transfer: kept,
    }),
    ...[OWN_PHONE, PASSED_ON, DESKTOP][index % 3],
  }));
  const recent = RECENT.map(([content, origin], index): MessageView => {
    const [position, atMs] = [photoCount + index + 1, nowMs - (RECENT.length - index) * 60_000];
    if (typeof content !== "string") return { ...fileMessage(group, position, atMs, content), ...origin };
    const times = { sentAtMs: atMs, storedAtMs: atMs, delivery: null };
    return { ...unchanged, ...origin, ...times, position, id: `text-${position}`, kind: "text", text: content };
  });
  return [...photos, ...recent];
}

export function indexCommands(app: SampleState) {
  const page = ({ group, before, limit }: Args, isListed: (row: MessageView) => boolean): IndexPage => {
    const older = app.rows(group).filter((row) => isListed(row) && (before == null || row.position < Number(before)));
    const entries = older.reverse().slice(0, Number(limit)).map(entryOf);
    return { entries, next: entries[Number(limit) - 1]?.position ?? null };
  };
  return {
    file_index: (args: Args) => page(args, isFileMessage),
    url_index: (args: Args) => page(args, (row) => /:\/\/|www\./i.test(textOf(row))),
    messages_at: ({ group, positions }: Args) =>
      app.rows(group).filter(({ position }) => (positions as number[]).includes(position)),
  };
}

function textOf(row: MessageView): string {
  return row.kind === "files" ? row.caption : row.kind === "text" ? row.text : "";
}

function entryOf(row: MessageView): IndexEntry {
  const { position, storedAtMs, own, authorId, authorName, via } = row;
  const files = isFileMessage(row)
    ? { names: row.items.map(({ name }) => name), isPhotoOrVideo: isPhotoOrVideo(row) }
    : { names: [], isPhotoOrVideo: false };
  return { position, storedAtMs, own, authorId, authorName, via, text: textOf(row), ...files };
}
