// A deleted, edited or expired text is nowhere on the phone: not in its store and not in the page.

import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import { MISSING_QUOTE, type Quote } from "../src/conversation/feed";
import type { Message } from "../src/feed";
import { detailed, Talk } from "./conversation_scene";
import { RELEASE_0_1, useScenes } from "./files_scene";
import { message } from "./messages";

const MARKER = "hunter2-marker";
const HOUR_MS = 3_600_000;
const open = useScenes();

const quote = (expiresAt: number | null = null): Quote => ({ position: 1, author: "Anna", text: MARKER, expiresAt });
const fillers = (first: number): Message[] =>
  Array.from({ length: 20 }, (_, index) => message(first + index, `filler ${first + index}`));

async function until(talk: Talk, places: string[], marker = MARKER): Promise<void> {
  await expect.poll(() => talk.traces(marker)).toEqual(places);
}

it("a deletion reaches the store, quotes, the announcement, the reply banner and an open sheet", async () => {
  const talk = new Talk(await open());
  await talk.write("before");
  await talk.post(message(2, MARKER));
  await talk.scene.sees("spoken", MARKER);
  await talk.post(detailed(3, "answer", { quote: { ...quote(), position: 2 } }, { own: true }));
  await talk.act(MARKER, "reply");
  await talk.act(MARKER);
  await until(talk, ["page", "messages"]);
  talk.messages[2] = detailed(3, "answer", { tag: 2, quote: MISSING_QUOTE }, { own: true });
  await talk.revise(2);
  await until(talk, []);
  await talk.scene.sees("quote", "not available");
});

it("deletions and edits before the tail reach a phone that was away", async () => {
  const talk = new Talk(await open());
  await talk.post(
    message(1, MARKER),
    detailed(2, "answer", { quote: quote() }),
    message(3, `${MARKER} again`),
    message(4, "kept"),
  );
  await talk.post(...fillers(5));
  await talk.scene.sees("message-text", "filler 24");
  const { url } = talk.scene.phone;
  await talk.page.goto("about:blank");
  talk.messages.splice(
    1,
    2,
    detailed(2, "answer", { tag: 2, quote: MISSING_QUOTE }),
    detailed(3, "edited", { edited: true }),
  );
  await talk.revise(1);
  await talk.page.goto(url);
  await talk.page.getByTestId("back").tap();
  await until(talk, ["messages"]);
  expect(await talk.answerCheck()).toEqual([1, 2, 3, 4]);
  await until(talk, []);
  await talk.page.getByTestId("group").tap();
  await talk.scene.sees("message-text", "filler 24");
  await talk.page.getByTestId("messages").evaluate((list) => (list.scrollTop = 0));
  await talk.answerHistory();
  await talk.scene.sees("edited", "edited");
});

it("a cleared history empties the phone, also of a text that it never saw listed", async () => {
  const talk = new Talk(await open());
  await talk.post(message(1, MARKER));
  await talk.post(...fillers(2));
  await talk.page.getByTestId("composer").fill(`${MARKER} of this phone`);
  await talk.page.getByTestId("send").tap();
  await talk.scene.desktop.hearBody("text");
  talk.messages = [];
  await talk.revise();
  await until(talk, ["page", "texts"]);
  await talk.answerCheck();
  await until(talk, []);
  await until(talk, [], "filler");
});

it("a deletion takes thumbnails and downloads with it, and closes the viewer", async () => {
  const talk = new Talk(await open());
  const { scene, page } = talk;
  const jpeg = await scene.jpeg(64, 48);
  const files = scene.computer.offer([{ name: `${MARKER}.jpg`, content: Buffer.concat([jpeg, Buffer.from(MARKER)]) }], {
    image: [64, 48],
  });
  await talk.post(message(1, "names", { files }));
  await scene.desktop.hearBody("thumbnail");
  const thumbnail = {
    type: "thumbnail",
    group: "home",
    transfer: files.transfer,
    jpeg: jpeg.toString("base64url"),
  } as const;
  await scene.desktop.tell(thumbnail);
  await page.getByTestId("thumbnail").tap();
  await page.getByTestId("viewer-image").waitFor();
  expect(await scene.stored()).toEqual(["download", "piece", "thumbnail"]);
  await talk.revise(1);
  await until(talk, []);
  // One that was still on its way.
  await scene.desktop.tell(thumbnail);
  await talk.post(message(2, "later"));
  await scene.sees("message-text", "later");
  expect(await scene.stored()).toEqual([]);
});

it("a long message is read and copied whole, is never stored whole, and goes with an edit", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  const beginning = "Grüße\n".repeat(2000);
  const answer = async (tag: number, offset: number, text: string, next: number | null): Promise<void> => {
    // The page repeats a request that was waiting when a check finished.
    let request = await scene.desktop.hearBody("wholeText");
    while (request.offset !== offset) request = await scene.desktop.hearBody("wholeText");
    await scene.desktop.tell({ type: "textPart", group: "home", position: request.position, tag, offset, text, next });
  };
  await talk.post(message(1, beginning, { cut: true }));
  await page.getByTestId("show-all").tap();
  expect(await page.getByTestId("copy-message").count()).toBe(0);
  await answer(0, 0, beginning, 16_000);
  await answer(0, 16_000, MARKER, null);
  await until(talk, ["page"]);
  await page.getByTestId("copy-message").tap();
  await page.getByTestId("composer").press("Control+V");
  expect(await page.getByTestId("composer").inputValue()).toBe(beginning + MARKER);
  await page.getByTestId("composer").clear();

  talk.messages = [detailed(1, beginning, { edited: true }, { cut: true })];
  await talk.revise();
  await until(talk, []);
  await answer(1, 0, `${beginning}another end`, null);
  await scene.sees("message-text", "another end");
});

it("a message and the quote of it expire while the phone is offline", async () => {
  const talk = new Talk(await open());
  const expiresAt = Date.now() + HOUR_MS;
  await talk.page.clock.install();
  await talk.scene.reload();
  await talk.post(detailed(1, MARKER, { expiresAt }), detailed(2, "answer", { quote: quote(expiresAt) }));
  await talk.scene.sees("quote", MARKER);
  await talk.scene.phone.context.setOffline(true);
  await talk.page.clock.fastForward(HOUR_MS / 2);
  await until(talk, ["page", "messages"]);
  await talk.page.clock.fastForward(HOUR_MS);
  await until(talk, []);
  await talk.scene.sees("message-text", "answer");
});

it("a phone whose clock is ahead expires nothing early", async () => {
  const talk = new Talk(await open());
  await talk.post(detailed(1, MARKER, { expiresAt: Date.now() + HOUR_MS }));
  await talk.scene.sees("message-text", MARKER);
  await talk.page.clock.install({ time: Date.now() + 2 * HOUR_MS });
  await talk.scene.reload();
  await talk.post(message(2, "later"));
  await talk.scene.sees("message-text", "later");
  await until(talk, ["page", "messages"]);
});

itFull("what the page of release 0.1 stored catches up after a reload", async () => {
  // The old page has to do the pairing too, because it stops at a link whose keys have moved.
  const talk = new Talk(await open({ release: RELEASE_0_1 }));
  const { page, scene } = talk;
  await talk.post(message(1, MARKER), message(2, "plain"), detailed(3, "with details", { edited: true }));
  await talk.post(...fillers(4));
  await talk.write("from the old page");
  await talk.revise(1);
  await scene.desktop.tell({ type: "checked", group: "home", revision: 1, differing: [], gaps: [] });
  await talk.post(message(30, "still shown"));
  await scene.sees("message-text", "still shown");
  expect(await page.getByTestId("message-actions").count()).toBe(0);

  await scene.updatePage();
  await scene.reload();
  expect(await scene.desktop.hearBody("check")).toMatchObject({ revision: null });
  await talk.revise();
  expect(await talk.answerCheck()).toEqual([1, 2, 3, 4, 5]);
  await until(talk, []);
  await until(talk, ["messages"], "plain");
  await scene.sees("message-text", "from the old page");
});
