// Albums and the viewer.

import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import { NO_DETAILS } from "../src/conversation/feed";
import { Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { holds } from "./looks";

/** The time between two touch events, for a swipe of about 800 pixels a second. */
const SWIPE_STEP_S = 0.1;

const open = useScenes();

async function withAlbum(count: number): Promise<Talk> {
  const talk = new Talk(await open());
  await talk.post(...(await talk.scene.photos(count)));
  await talk.scene.sees("album", `${count} photos`);
  return talk;
}

/** The events carry their own times. Otherwise the machine's load would decide the speed of the swipe. */
async function swipeLeft(page: Page): Promise<void> {
  const input = await page.context().newCDPSession(page);
  let timestamp = Date.now() / 1_000;
  const touch = async (type: "touchStart" | "touchMove" | "touchEnd", x?: number): Promise<void> => {
    timestamp += SWIPE_STEP_S;
    const touchPoints = x === undefined ? [] : [{ x, y: 300 }];
    await input.send("Input.dispatchTouchEvent", { type, touchPoints, timestamp });
  };
  await touch("touchStart", 350);
  for (const x of [300, 220, 140, 60]) await touch("touchMove", x);
  await touch("touchEnd");
}

it("shows one grid, whose viewer reaches every photo by swipe, button and key", async () => {
  const talk = await withAlbum(11);
  const { page, scene } = talk;
  const jpeg = (await scene.jpeg(160, 120)).toString("base64url");
  for (const { files } of talk.messages)
    await scene.desktop.tell({ type: "thumbnail", group: "home", transfer: files?.transfer ?? "", jpeg });
  const reactions = [{ emoji: "👍", count: 1, names: ["Jonas"], own: false }];
  Object.assign(talk.messages[1] ?? {}, { details: { ...NO_DETAILS, tag: 1, reactions } });
  await talk.post();
  await scene.sees("album-photo", "👍");
  await scene.sees("album-photo", "+2");
  await expect.poll(() => page.getByTestId("thumbnail").count()).toBe(9);
  await holds(page, "album");

  const views = async (place: number): Promise<void> => {
    await scene.sees("viewer-place", `${place} of 11`);
    await expect.poll(() => page.getByTestId("viewer-image").getAttribute("alt")).toBe(`IMG_${place}.jpg`);
    await expect.poll(async () => (await page.getByTestId("viewer-image").boundingBox())?.x).toBe(0);
  };
  await page.getByTestId("album-photo").last().tap();
  await views(9);
  await swipeLeft(page);
  await views(10);
  await page.getByTestId("viewer-next").tap();
  await views(11);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowLeft");
  await views(10);
  await holds(page, "album-viewer");
  await page.setViewportSize({ width: 780, height: 390 });
  await views(10);
  expect(scene.computer.answered).toHaveLength(3);
});

it("acts on one photo in the viewer, and on all of them in the album's sheet", async () => {
  const { page, scene } = await withAlbum(3);
  const tap = async (...tests: string[]): Promise<void> => {
    for (const test of tests) await page.getByTestId(test).last().tap();
  };
  const deleted = async (): Promise<number> => (await scene.desktop.hearBody("delete")).position;
  await tap("album-photo", "viewer-actions", "reply");
  await scene.sees("target", "IMG_3.jpg");
  await tap("album-photo", "viewer-actions", "delete", "delete-for-me");
  await page.getByTestId("viewer").waitFor({ state: "detached" });
  await tap("message-actions", "delete");
  await scene.sees("deletion", "2 photos");
  await tap("delete-for-me");
  expect([await deleted(), await deleted(), await deleted()]).toEqual([3, 1, 2]);
});

itFull("marks all photos of an album as read", async () => {
  const { scene, post } = new Talk(await open());
  const groups = [{ id: "home", name: "Home", members: 3, unread: 3, last: 3, trouble: null }];
  await scene.desktop.tell({ type: "groups", desktop: "Study", phone: "Pocket", language: "en", groups });
  await post(...(await scene.photos(3)));
  expect((await scene.desktop.hearBody("read")).position).toBe(3);
});

itFull("shows one state for the photos that it sends, and cancels them together", async () => {
  const scene = await open();
  const { page, desktop } = scene;
  const photo = await scene.jpeg(64, 48);
  scene.computer.cutFrom = 0;
  await page.getByTestId("composer").fill("From the hut");
  await scene.pick(["a.jpg", photo], ["b.jpg", photo]);
  await page.getByTestId("preview-send").tap();
  await scene.sees("album", "2 photos");
  const accepted = [await scene.accept(photo.length), await scene.accept(photo.length)];
  await scene.sees("file-state", "No connection to Study");
  await holds(page, "album-sending");
  await page.getByTestId("file-cancel").tap();
  for (const { files } of accepted) expect((await desktop.hearBody("cancelFiles")).transfer).toBe(files.transfer);
});
