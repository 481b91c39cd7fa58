// A share from another app, through the service worker and a TLS front end, to a real daemon.

import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { PNG } from "pngjs";
import { expect, it } from "vitest";
import { Daemon } from "../daemon";
import { installed } from "../page";
import { openChromium, pair } from "./chromium";
import { startFrontEnd, startRecorder, temporaryFolder } from "./servers";

const LINK_PATH = "RouteAroundTheLake";
const LINK = `https://maps.test/${LINK_PATH}`;
const PHOTO_PIXELS = 300;
/** The length of the pieces of a photo that are searched for, and the distance between them. */
const PIECE_BYTES = 24;
const PIECE_DISTANCE = 4096;

interface ShareTarget {
  action: string;
  method: string;
  enctype: string;
  params: { text: string; files: [{ name: string }] };
}

const photos = ["HarbourAtDawn.png", "MarketSquare.png", "SummitCross.png"].map((name) => {
  const image = new PNG({ width: PHOTO_PIXELS, height: PHOTO_PIXELS });
  image.data = randomBytes(image.data.length);
  return { name, mimeType: "image/png", buffer: PNG.sync.write(image) };
});

/** Reads the share target from the manifest that the browser has found for the page. */
async function shareTarget(page: Page): Promise<ShareTarget> {
  const devTools = await page.context().newCDPSession(page);
  await expect.poll(async () => (await devTools.send("Page.getAppManifest")).data).toContain("share_target");
  const { url, data = "" } = await devTools.send("Page.getAppManifest");
  const target = (JSON.parse(data) as { share_target: ShareTarget }).share_target;
  return { ...target, action: new URL(target.action, url).href };
}

/** Posts the photos and the link as Android does, which passes a link as text. */
async function share(page: Page, { action, method, enctype, params }: ShareTarget): Promise<void> {
  await page.goto("about:blank");
  await page.setContent(`<form action="${action}" method="${method}" enctype="${enctype}">
    <input name="${params.text}" value="${LINK}"><input name="${params.files[0].name}" type="file" multiple>
    <button>Share</button></form>`);
  await page.locator("[type=file]").setInputFiles(photos);
  await page.locator("button").click();
}

/** The bytes as they are, in hex, and in base64 at each of its three alignments. */
function encodings(bytes: Buffer): (Buffer | string)[] {
  const base64 = [0, 1, 2].flatMap((start) => [bytes.toString("base64", start), bytes.toString("base64url", start)]);
  return [bytes, bytes.toString("hex"), ...base64.map((text) => text.slice(0, -4))];
}

function pieces(bytes: Buffer): Buffer[] {
  // The first bytes are left out, because the page's icons start with the same.
  const count = Math.floor(bytes.length / PIECE_DISTANCE);
  const ends = Array.from({ length: count }, (_, index) => (index + 1) * PIECE_DISTANCE);
  return ends.map((end) => bytes.subarray(end - PIECE_BYTES, end));
}

it("three shared photos and a link reach the folder and the chat, and pass the server only sealed", async () => {
  const folder = temporaryFolder();
  const [daemon, page] = [await Daemon.start(), await openChromium()];
  const { port, recording } = await startRecorder(daemon.port);
  await daemon.run("phone", "address", (await startFrontEnd(port)).url);
  await daemon.call("set_auto_save", { group: daemon.group, folder });
  // In the recording, the frames that the page sends are masked.
  const frames: Buffer[] = [];
  page.on("websocket", (socket) => socket.on("framesent", ({ payload }) => frames.push(Buffer.from(payload))));
  await pair(daemon, page);
  await page.getByTestId("conversation").waitFor();
  await installed(page);

  const target = await shareTarget(page);
  await share(page, target);
  await page.getByTestId("share-group").click();
  await page.getByTestId("preview-send").waitFor();
  await daemon.settle();
  expect(await daemon.messages()).toEqual([]);
  await page.getByTestId("preview-send").click();

  await expect.poll(() => readdirSync(folder).sort()).toEqual(photos.map(({ name }) => name));
  await daemon.settle();
  for (const { name, buffer } of photos) expect(readFileSync(join(folder, name)).equals(buffer), name).toBe(true);
  const chat = await daemon.run("messages");
  const texts = [LINK_PATH, ...photos.map(({ name }) => name)];
  for (const text of texts) expect(chat).toContain(text);

  const traffic = Buffer.concat([recording(), ...frames]);
  const contents = Buffer.concat(photos.map(({ buffer }) => buffer));
  expect(traffic.length).toBeGreaterThan(contents.length);
  expect(traffic.includes("PUT /v1/transfers/")).toBe(true);
  expect(traffic.includes(`POST ${new URL(target.action).pathname}`)).toBe(false);
  const secrets = [...texts.map((text) => Buffer.from(text)), ...pieces(contents)];
  expect(secrets.flatMap(encodings).filter((secret) => traffic.includes(secret))).toEqual([]);
});
