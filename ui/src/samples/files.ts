// Sample messages with files, and the images in them.

import type { AppError } from "../bindings/AppError";
import type { DeliveryView } from "../bindings/DeliveryView";
import type { FileItem } from "../bindings/FileItem";
import type { GroupView } from "../bindings/GroupView";
import type { ThumbnailView } from "../bindings/ThumbnailView";
import type { TransferView } from "../bindings/TransferView";
import type { TransferWait } from "../bindings/TransferWait";
import type { FileMessage } from "../files/offer";
import { onRelay, unchanged } from "./messages";

const MB = 1_000_000;
const WEEK_MS = 7 * 86_400_000;
const FILES_PER_FOLDER = 214;

export interface SampleOffer {
  items: FileItem[];
  /** How many top-level items there are, if more than `items`. */
  itemCount?: number;
  own?: boolean;
  caption?: string;
  /** The width and height of an image. */
  image?: [number, number];
  transfer?: Partial<TransferView>;
}

export const kept = { state: "done", isKept: true, isReadable: true } as const;

/** An item; a name that ends in a slash is a folder. */
export function item(name: string, bytes: number): FileItem {
  return { name: name.replace(/\/$/, ""), bytes, isFolder: name.endsWith("/") };
}

/** A landscape in one of many colours, as a JPEG data URL of at most `sideMax` pixels a side. */
export function drawImage(fullWidth: number, fullHeight: number, sideMax: number): string {
  const scale = Math.min(1, sideMax / Math.max(fullWidth, fullHeight));
  const [width, height] = [Math.ceil(fullWidth * scale), Math.ceil(fullHeight * scale)];
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const pen = canvas.getContext("2d");
  const hue = (fullWidth + 2 * fullHeight) % 360;
  const disc = (colour: string, x: number, y: number, radius: number): void => {
    if (pen === null) return;
    pen.fillStyle = colour;
    pen.beginPath();
    pen.arc(x * width, y * height, radius, 0, 2 * Math.PI);
    pen.fill();
  };
  disc(`hsl(${hue} 55% 75%)`, 0, 0, width + height);
  disc("hsl(45 95% 70%)", 0.72, 0.28, Math.min(width, height) / 8);
  disc(`hsl(${hue} 30% 45%)`, 0.2, 1.4, height * 0.9);
  disc(`hsl(${hue} 35% 30%)`, 0.9, 1.6, height * 0.95);
  return canvas.toDataURL("image/jpeg", 0.8);
}

export function fileMessage(group: GroupView, position: number, atMs: number, offer: SampleOffer): FileMessage {
  const { items, itemCount = items.length, own = false, caption = "", image } = offer;
  const author = own ? group.me : (group.members[0] ?? group.me);
  const bytes = items.reduce((sum, one) => sum + one.bytes, 0);
  const transfer: TransferView = {
    state: "offered",
    wait: null,
    failure: null,
    doneBytes: Math.round(bytes * 0.4),
    totalBytes: bytes,
    bytesPerSecond: null,
    isKept: false,
    isReadable: false,
    saved: [],
    savingTo: null,
    ...offer.transfer,
  };
  return {
    ...unchanged,
    position,
    id: `files-${position}`,
    own,
    authorId: author.id,
    authorName: author.name,
    via: null,
    sentAtMs: atMs,
    storedAtMs: atMs,
    delivery: own ? deliveryOf(group, transfer, atMs) : null,
    kind: "files",
    ...(itemCount === 1 && /\.(pdf|jpg|png|mkv)$/.test(items[0]?.name ?? "") ? { isOpenable: true } : {}),
    items,
    itemCount,
    fileCount: itemCount + items.filter(({ isFolder }) => isFolder).length * (FILES_PER_FOLDER - 1),
    bytes,
    caption,
    text: [...items.map((one) => `${one.name} (${(one.bytes / 2 ** 20).toFixed(1)} MiB)`), caption].join("\n").trim(),
    thumbnail: image === undefined ? null : thumbnailOf(...image),
    expiresAtMs: atMs + WEEK_MS,
    transfer,
  };
}

export function everydayFiles(group: GroupView, nowMs: number): FileMessage[] {
  return messages(group, nowMs, [
    { items: [item("Panorama.jpg", 31 * MB)], image: [9000, 2100] },
    { items: [item("Screenshot.png", 0.4 * MB)], image: [1080, 2340], own: true, transfer: kept },
    { items: [item("Rental agreement.pdf", 1.2 * MB)], caption: "Page 4 needs your signature.", transfer: kept },
    { items: [item("IMG_2041.jpg", 3.4 * MB)], image: [4032, 3024], caption: "The view from the hut", transfer: kept },
    { items: [item("Holiday 2026/", 4200 * MB)] },
  ]);
}

/** A ticket and `count` photos that this computer's phone has sent. */
export function albumFromPhone(group: GroupView, nowMs: number, count: number): FileMessage[] {
  const photos = Array.from({ length: count }, (_, index): SampleOffer => ({
    items: [item(`IMG_${index + 1}.jpg`, 3 * MB)],
    image: [4000 + 47 * (index % 12), 3000],
    caption: index === 0 ? "From the hike" : "",
  }));
  return [{ items: [item("Ticket.pdf", 0.2 * MB)] }, ...photos].map((offer, index) => ({
    ...fileMessage(group, index + 1, nowMs - 60_000, { ...offer, own: true, transfer: kept }),
    via: "Fairphone",
    continuesAlbum: index > 1,
  }));
}

export function filesInEveryState(group: GroupView, nowMs: number): FileMessage[] {
  const video = [item("Wedding.mkv", 2400 * MB)];
  const waiting = (wait: TransferWait, own: boolean): SampleOffer => ({
    items: video,
    own,
    transfer: { state: "waiting", wait },
  });
  const failed = (code: AppError["code"], kind: string, own: boolean): SampleOffer => ({
    items: video,
    own,
    transfer: { state: "failed", failure: { code, args: { kind } } },
  });
  const heldForOthers: AppError = { code: "file-refused", args: { kind: "heldForOthers", names: "Attic, Jonas" } };
  return messages(group, nowMs, [
    { items: video, own: true, transfer: { state: "uploading", isReadable: true, bytesPerSecond: 11.5 * MB } },
    { items: video, transfer: { state: "downloading", bytesPerSecond: 48 * MB } },
    { items: [item("IMG_2042.jpg", 3 * MB)], image: [400, 120], transfer: { state: "downloading" } },
    { items: video, transfer: { state: "paused" } },
    waiting("relay", false),
    waiting("sender", false),
    waiting("diskFull", false),
    waiting("phone", true),
    waiting("relayFull", true),
    waiting("notRegistered", true),
    failed("file-source-unusable", "missing", true),
    failed("file-unavailable", "cancelled", true),
    failed("file-unavailable", "damaged", false),
    failed("file-unavailable", "expired", false),
    failed("file-not-saved", "", false),
    { items: video, transfer: { state: "done", saved: ["/home/anna/Downloads/Wedding.mkv"] } },
    { items: [item("Notes.txt", 812), item("Scans/", 88 * MB), item("backup.tar.gz", 310 * MB)], itemCount: 12 },
    { items: [item("تقرير السنة.pdf", 2 * MB)], transfer: kept },
    { items: [item(`<b>Invoice.pdf${" of the allotment gardeners".repeat(4)}\u202egpj.exe`, MB)], transfer: kept },
    { items: video, own: true, transfer: { state: "waiting", wait: "relayFull", failure: heldForOthers } },
  ]);
}

function messages(group: GroupView, nowMs: number, offers: SampleOffer[]): FileMessage[] {
  return offers.map((offer, index) => fileMessage(group, index + 1, nowMs - (offers.length - index) * 60_000, offer));
}

const thumbnails = new Map<string, string>();

function thumbnailOf(width: number, height: number): ThumbnailView {
  const jpegBase64 = thumbnails.get(`${width} ${height}`) ?? drawImage(width, height, 320).split(",")[1] ?? "";
  thumbnails.set(`${width} ${height}`, jpegBase64);
  return { jpegBase64, width, height };
}

function deliveryOf(group: GroupView, { state: transfer }: TransferView, atMs: number): DeliveryView {
  const names = group.members.map(({ name }) => name);
  const done = onRelay(names, atMs);
  if (transfer === "done") return done;
  const state = transfer === "failed" ? "failed" : transfer === "uploading" ? "sending" : "waiting";
  const reason = state === "failed" ? "upload" : null;
  const recipients = done.recipients.map((one) => ({ ...one, state, reason }) as const);
  return { ...done, state, reason, onRelay: 0, keptUntilMs: null, recipients };
}
