// Audio and video in a conversation.

import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import { detailed, Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { holds } from "./looks";
import { message } from "./messages";

const open = useScenes();

/** Two minutes of silence, as a WAV file with one channel of 8 bits at 8 kHz. */
function silence(): Buffer {
  const wav = Buffer.alloc(44 + 120 * 8000, 128);
  wav.write("RIFF....WAVEfmt \x10\0\0\0\x01\0\x01\0\x40\x1f\0\0\x40\x1f\0\0\x01\0\x08\0data", "latin1");
  wav.writeUInt32LE(wav.length - 8, 4);
  wav.writeUInt32LE(wav.length - 44, 40);
  return wav;
}

/** A short WebM video, 320 px wide, recorded by the browser. */
async function film(page: Page): Promise<Buffer> {
  const bytes = await page.evaluate(async () => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 320, height: 180 });
    const context = Object.assign(canvas.getContext("2d") as CanvasRenderingContext2D, { fillStyle: "#6a5" });
    const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm;codecs=vp8" });
    const parts: Blob[] = [];
    recorder.ondataavailable = ({ data }) => parts.push(data);
    recorder.start(50);
    while (new Blob(parts).size < 600) {
      context.fillRect(0, 0, 320, 180);
      await new Promise(requestAnimationFrame);
    }
    recorder.stop();
    await new Promise((resolve) => (recorder.onstop = resolve));
    return [...new Uint8Array(await new Blob(parts).arrayBuffer())];
  });
  return Buffer.from(bytes);
}

it("keeps playing while its row is redrawn or far away, and stops when its timer ends", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  await page.clock.install();
  await scene.reload();
  const files = scene.computer.offer([{ name: "voice.wav", content: silence() }]);
  await talk.post(message(1, "voice.wav", { files }));
  await page.getByTestId("file-play").tap();
  const audio = await page.getByTestId("player").evaluateHandle((element: HTMLAudioElement) => element);
  const advances = async (): Promise<void> => {
    const time = (): Promise<number> => audio.evaluate(({ currentTime }) => currentTime);
    await expect.poll(time).toBeGreaterThan((await time()) + 0.2);
  };
  await advances();
  talk.messages = [detailed(1, "voice.wav", { expiresAt: Date.now() + 3_600_000 }, { files })];
  await talk.post();
  await page.getByTestId("disappears").waitFor();
  expect(await audio.isVisible()).toBe(true);
  await talk.post(...Array.from({ length: 15 }, (_, index) => message(index + 2, "line\n".repeat(10))));
  await page.getByTestId("files").waitFor({ state: "detached" });
  await advances();

  await scene.phone.context.setOffline(true);
  await page.clock.fastForward(7_200_000);
  await expect.poll(() => audio.evaluate(({ paused, src }) => [paused, src])).toEqual([true, ""]);
  await expect.poll(() => talk.traces("voice.wav")).toEqual([]);
});

it("plays a video in its message, one file at a time, until the group is unshared", async () => {
  const scene = await open();
  const { page, computer } = scene;
  await scene.post(computer.offer([{ name: "voice.wav", content: silence() }]));
  await scene.post(computer.offer([{ name: "garden.webm", content: await film(page) }]));
  await scene.sees("file-name", "garden.webm");
  await page.getByTestId("file-play").first().tap();
  await page.locator(".files audio").waitFor();
  await holds(page, "audio");
  await page.getByTestId("file-play").tap();
  await expect
    .poll(() => page.locator(".files video").evaluate((video: HTMLVideoElement) => video.videoWidth))
    .toBe(320);
  expect(await page.getByTestId("player").count()).toBe(1);
  await holds(page, "video");
  await scene.share([]);
  await page.getByTestId("player").waitFor({ state: "detached" });
});

itFull("says what it can't play, also in the viewer of a folder", async () => {
  const scene = await open();
  const cases = [
    { name: "unknown.mp4", content: Buffer.from("\0\0\0\x10ftypnone\0\0\0\0"), note: "can’t play this file" },
    { name: "playlist.mp4", content: Buffer.from("#EXTM3U\n"), note: "can’t play this file" },
    { name: "sound.mov", content: silence(), note: "only the sound" },
  ];
  await scene.post(scene.computer.offer(cases));
  await scene.page.getByTestId("file-browse").tap();
  for (const [index, { note }] of cases.entries()) {
    await scene.page.getByTestId("listing-file").nth(index).tap();
    await scene.sees("player-note", note);
    await scene.page.getByTestId("viewer-close").tap();
  }
});
