// Sending to some devices. Above all, nothing that was meant for them may go to everyone.

import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import type { Device } from "../src/addressing/feed";
import type { Message } from "../src/feed";
import type { Offer } from "../src/files/feed";
import { TEXT_BYTES_MAX } from "../src/limit";
import { ATTIC, choose, DESK, DEVICES, PIXEL, STUDY, tick } from "./addressing_scene";
import { detailed, Talk } from "./conversation_scene";
import { Desktop } from "./desktop";
import { RELEASE_0_3, useScenes } from "./files_scene";
import { holds } from "./looks";
import { message } from "./messages";
import type { PhoneLook } from "./page";

const open = useScenes();

async function household(look?: PhoneLook): Promise<Talk> {
  const talk = new Talk(await open(look));
  await list(talk, DEVICES);
  await talk.page.getByTestId("to").waitFor();
  return talk;
}

function list(talk: Talk, devices: Device[]): Promise<void> {
  talk.conversation.devices = devices;
  return talk.post();
}

/** A message from Desk to this phone. */
function fromDesk(position: number, text: string, repliesGoTo = ["Desk"]): Message {
  return detailed(position, text, { to: ["Pocket"], repliesGoTo }, { author: "Desk" });
}

async function type(talk: Talk, text: string): Promise<void> {
  await talk.page.getByTestId("composer").fill(text);
  await expect.poll(() => talk.traces(text)).toContain("single");
}

async function send({ page }: Talk, text: string): Promise<void> {
  await page.getByTestId("composer").fill(text);
  await page.getByTestId("send").tap();
  await expect.poll(() => page.getByTestId("composer").inputValue()).toBe("");
}

/** Checks that `text` is still the draft, and can't be sent for the reason in `words`. */
async function isHeldBack({ page, scene }: Talk, text: string, words: string): Promise<void> {
  await scene.sees("to-problem", words);
  expect(await page.getByTestId("send").isDisabled()).toBe(true);
  expect(await page.getByTestId("composer").inputValue()).toBe(text);
}

it("sends to the chosen devices until everyone is chosen again, also after a reload", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await scene.sees("to", "To everyone");
  await page.getByTestId("to").tap();
  await scene.sees("readers", "Study, can read everything that you send. If you choose a phone, its computer can");
  await scene.sees("option", "Unavailable. Update and start Sealpost on Attic.");
  expect(await page.getByRole("checkbox", { name: "Attic" }).isDisabled()).toBe(true);
  await tick(page, "Desk", "Pixel");
  await holds(page, "devices");
  await page.getByTestId("devices-close").tap();
  await send(talk, "first");
  const request = { type: "text", group: "home", text: "first" };
  expect(await scene.desktop.hearAddressed()).toMatchObject({ to: [PIXEL.id, DESK.id], request });
  await scene.sees("addressees", "To Pixel and Desk");

  await scene.reload();
  await scene.sees("to", "To Pixel and Desk");
  await talk.post(message(1, "question"));
  await talk.act("question", "reply");
  await send(talk, "second");
  const reply = { type: "reply", position: 1, text: "second" };
  expect(await scene.desktop.hearAddressed()).toMatchObject({ to: [PIXEL.id, DESK.id], request: reply });
  await choose(page, "Everyone");
  await send(talk, "third");
  expect((await scene.desktop.hearBody("text")).text).toBe("third");
  expect(await talk.row("third").getByTestId("addressees").count()).toBe(0);
});

it("has a choice for each group, and none where there is nothing to choose", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await choose(page, "Desk");
  await scene.share(["home", "work"]);
  await page.getByTestId("back").tap();
  await page.getByTestId("group").nth(1).tap();
  await page.getByTestId("composer").waitFor();
  expect(await page.getByTestId("to").isVisible()).toBe(false);
  await page.getByTestId("back").tap();
  await page.getByTestId("group").first().tap();
  await list(talk, [DESK]);
  await talk.post(message(1, "later"));
  await talk.row("later").waitFor();
  await choose(page, "Everyone");
  await page.getByTestId("to").waitFor({ state: "hidden" });
});

it("holds a draft back while a chosen device has left or is outdated, or none is chosen", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await choose(page, "Desk");
  await type(talk, "private");
  await list(talk, [STUDY, { ...DESK, isOutdated: true }]);
  await isHeldBack(talk, "private", "Desk is unavailable");
  // Another device with the same name is no substitute.
  await list(talk, [STUDY, { ...DESK, id: "00000000000000d1" }]);
  await scene.reload();
  await isHeldBack(talk, "private", "Desk has left");
  await list(talk, [STUDY, PIXEL]);
  await holds(page, "device-gone");
  await page.getByTestId("to").tap();
  await scene.sees("option", "Has left or was unpaired");
  await holds(page, "devices-gone");
  await page.getByTestId(`device-${DESK.id}`).tap();
  await page.getByTestId("devices-close").tap();
  await isHeldBack(talk, "private", "Choose who gets this");
  await choose(page, "Study");
  await page.getByTestId("send").tap();
  expect(await scene.desktop.hearAddressed()).toMatchObject({ to: [STUDY.id], request: { text: "private" } });
});

it("keeps the devices of a text that was queued offline, and asks before it sends a refused one again", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await choose(page, "Desk");
  await scene.phone.context.setOffline(true);
  await send(talk, "private");
  await choose(page, "Everyone");
  await scene.sees("addressees", "To Desk");
  await scene.phone.context.setOffline(false);
  const first = await scene.desktop.hearAddressed();
  expect(first.to).toEqual([DESK.id]);
  await scene.desktop.tell({ type: "refused", message: first.id, code: "deviceOutdated" });
  await scene.sees("state", "has to update and start Sealpost");
  await page.getByTestId("rewrite").tap();
  await page.getByTestId("devices-done").tap();
  const second = await scene.desktop.hearAddressed();
  expect(second).toMatchObject({ to: [DESK.id], request: { text: "private" } });

  await list(talk, [STUDY, PIXEL]);
  await scene.desktop.tell({ type: "refused", message: second.id, code: "deviceGone" });
  await scene.sees("state", "has left or was unpaired");
  await scene.reload();
  await scene.sees("addressees", "To Desk");
  await holds(page, "refused-device");
  await page.getByTestId("rewrite").tap();
  expect(await page.getByTestId("devices-done").isDisabled()).toBe(true);
  await tick(page, "Pixel");
  await page.getByTestId("devices-done").tap();
  expect(await scene.desktop.hearAddressed()).toMatchObject({ to: [PIXEL.id], request: { text: "private" } });
  await scene.sees("to", "To everyone");
  expect(await scene.desktop.unheard()).not.toContain("text");
});

it("sends a reply to the participants whatever is chosen, and doesn't repeat a refused one to everyone", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await choose(page, "Pixel");
  await talk.post(fromDesk(1, "secret", ["Desk", "Study"]), fromDesk(2, "orphan", []));
  await talk.act("orphan", "reply");
  await type(talk, "answer");
  await isHeldBack(talk, "answer", "You can’t reply");
  await talk.act("secret", "reply");
  await scene.sees("to", "To Desk and Study");
  await scene.reload();
  await scene.sees("to", "To Desk and Study");
  expect(await page.getByTestId("to").evaluate(({ tagName }) => tagName)).toBe("P");
  expect(await page.getByTestId("attach").isVisible()).toBe(false);
  await holds(page, "addressed-reply");
  await page.getByTestId("send").tap();
  const { id, ...reply } = await scene.desktop.hearBody("reply");
  expect(reply).toEqual({ type: "reply", group: "home", position: 1, text: "answer" });
  await scene.sees("addressees", "To Desk and Study");
  await scene.sees("to", "To Pixel");

  await scene.desktop.tell({ type: "refused", message: id, code: "messageGone" });
  await page.getByTestId("rewrite").tap();
  expect(await page.getByTestId("devices-done").isDisabled()).toBe(true);
  await tick(page, "Desk");
  await page.getByTestId("devices-done").tap();
  expect(await scene.desktop.hearAddressed()).toMatchObject({ to: [DESK.id], request: { text: "answer" } });
});

const endings: Record<string, (talk: Talk) => Promise<unknown>> = {
  "its message is deleted": (talk) => talk.revise(1),
  "its message expires while the page is closed": async (talk) => {
    await talk.page.goto("about:blank");
    talk.messages = [detailed(1, "secret", { to: ["Pocket"], repliesGoTo: ["Desk"], expiresAt: Date.now() - 1 })];
    await talk.revise();
    await talk.page.goto(talk.scene.phone.url);
  },
  "it is cancelled": ({ page }) => page.getByTestId("target-cancel").tap(),
  "a message to everyone is answered instead": (talk) => talk.act("public", "reply"),
};

it.each(Object.keys(endings))("asks who gets the text of an addressed reply if %s", async (ending) => {
  const talk = await household();
  await talk.post(fromDesk(1, "secret"), message(2, "public"));
  await talk.act("secret", "reply");
  await type(talk, "answer");
  await endings[ending]?.(talk);
  await isHeldBack(talk, "answer", "Choose who gets this");
  await talk.scene.reload();
  await isHeldBack(talk, "answer", "Choose who gets this");
  await choose(talk.page, "Desk");
  await talk.page.getByTestId("send").tap();
  expect(await talk.scene.desktop.hearAddressed()).toMatchObject({ to: [DESK.id], request: { text: "answer" } });
});

it("asks who gets the edit of an addressed message that is deleted", async () => {
  const talk = await household();
  Object.assign(await talk.write("mine"), { details: detailed(1, "", { to: ["Desk"] }).details });
  await talk.post();
  await talk.scene.sees("addressees", "To Desk");
  await talk.act("mine", "edit");
  await talk.scene.sees("to", "To Desk");
  await type(talk, "changed");
  await talk.revise(1);
  await isHeldBack(talk, "changed", "Choose who gets this");
});

it("addresses each photo, resumes its upload after a reload, and keeps albums apart", async () => {
  const talk = await household();
  const { page, scene } = talk;
  const photo = await scene.jpeg(640, 480);
  await scene.pick(["a.jpg", photo], ["b.jpg", photo]);
  await choose(page, "Desk");
  await list(talk, [STUDY, PIXEL]);
  await scene.sees("preview", "Desk has left");
  expect(await page.getByTestId("preview-send").isDisabled()).toBe(true);
  await list(talk, DEVICES);
  await page.getByTestId("preview").getByTestId("to-problem").waitFor({ state: "detached" });
  await holds(page, "preview-to");
  await page.getByTestId("preview-send").tap();
  const offers = [await scene.desktop.hearAddressed(), await scene.desktop.hearAddressed()];
  expect(offers).toMatchObject(Array(2).fill({ to: [DESK.id], request: { type: "offerFiles" } }));
  await expect.poll(() => scene.stored()).toContain("piece");
  await choose(page, "Everyone");
  await scene.reload();
  const files = scene.computer.accept(offers[0]?.request as Offer, photo.length);
  expect(await scene.uploaded(files)).toEqual(photo);
  expect(await scene.desktop.unheard()).not.toContain("offerFiles");

  await scene.pick(["c.jpg", photo]);
  await page.getByTestId("preview-send").tap();
  await expect.poll(() => page.getByTestId("message").count()).toBe(2);
  await scene.sees("album", "2 photos");
  expect(await page.getByTestId("addressees").count()).toBe(1);
});

it("holds files back if another tab begins an addressed reply under their preview", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await talk.post(fromDesk(1, "secret"));
  await scene.pick(["a.txt", Buffer.from("a")]);
  const second = await scene.phone.tab();
  for (const test of ["message-actions", "reply"]) await second.getByTestId(test).tap();
  await second.getByTestId("composer").fill("caption");
  await expect.poll(() => talk.traces("caption")).toContain("single");
  await page.evaluate(() => dispatchEvent(new Event("focus")));
  await scene.sees("preview", "Choose who gets this");
  expect(await page.getByTestId("preview-send").isDisabled()).toBe(true);
  await choose(page, "Desk");
  await page.getByTestId("preview-send").tap();
  expect((await scene.desktop.hearAddressed()).to).toEqual([DESK.id]);
});

it("labels messages, and says that the computer has one that needs no relay", async () => {
  const talk = await household();
  const delivery = { state: "kept" as const, onRelay: 0, total: 0, reason: null };
  const own = { own: true, author: "Study", delivery };
  await talk.post(
    detailed(1, "from the computer", { to: ["Pocket"] }, own),
    detailed(2, "markup", { to: ["<b>Desk</b>\u202e"] }),
    detailed(3, "nameless", { to: [] }),
  );
  for (const name of ["Study", "Pixel"]) {
    await talk.page.getByTestId("composer").fill(`for ${name}`);
    await talk.page.getByTestId("send").tap();
    const { id } = await talk.scene.desktop.hearBody("text");
    await talk.post(detailed(talk.messages.length + 1, `for ${name}`, { to: [name] }, { ...own, id, via: "Pocket" }));
  }
  await talk.scene.sees("addressees", "To Pocket\nTo <b>Desk</b>\nNot to everyone\nTo Study\nTo Pixel");
  await talk.scene.sees("state", "Study has it\nStudy has it for Pixel");
  expect(await talk.row("from the computer").getByTestId("state").count()).toBe(0);
});

it("pages, checks and counts unread messages across hidden positions", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  await page.getByTestId("back").tap();
  await talk.post(...Array.from({ length: 24 }, (_, index) => message(3 * index + 2, `note ${index}.`)));
  const home = { id: "home", name: "Home", members: 3, unread: 2, last: 71, trouble: null };
  await scene.desktop.tell({ type: "groups", desktop: "Study", phone: "Pocket", language: "en", groups: [home] });
  await expect.poll(() => page.title()).toBe("(2) Sealpost");
  await page.getByTestId("group").tap();
  await talk.row("note 22.").getByText("New messages").waitFor();
  await expect.poll(() => page.title()).toBe("Home · Sealpost");
  await page.locator(".scroller").evaluate((list) => list.scrollTo(0, 0));
  await talk.answerHistory();
  await expect.poll(() => talk.traces("note 0.")).toContain("messages");
  await talk.revise(5);
  expect(await talk.answerCheck()).toEqual([2, 5, 8, 11]);
  await expect.poll(() => talk.traces("note 1.")).toEqual([]);
  expect(await page.getByTestId("gap").count()).toBe(0);
  expect(await scene.desktop.unheard()).not.toContain("history");
});

it("asks for the devices and addressees that an older page has dropped, and applies them to a draft", async () => {
  const talk = new Talk(await open({ release: RELEASE_0_3 }));
  const { scene } = talk;
  talk.conversation.devices = DEVICES;
  await talk.post(fromDesk(1, "secret"));
  await talk.row("secret").waitFor();
  await scene.updatePage();
  await scene.reload();
  await talk.act("secret", "reply");
  await type(talk, "answer");
  expect((await scene.desktop.hearBody("check")).revision).toBe(null);
  await talk.revise();
  await scene.sees("to", "To Desk");
  await scene.sees("addressees", "To Pocket");
  await talk.revise(1);
  await isHeldBack(talk, "answer", "Choose who gets this");
});

itFull("fits the longest text to the most devices into one envelope", async () => {
  const talk = await household();
  const devices = Array.from({ length: 64 }, (_, at) => ({ id: String(at).padStart(32, "0"), name: `Device ${at}` }));
  await list(talk, devices);
  await talk.page.getByTestId("to").tap();
  await talk.page.getByText("Device 63").waitFor();
  await talk.page.evaluate(() => {
    for (let left = 64; left > 0; left -= 1)
      document.querySelector<HTMLElement>("[type=checkbox]:not(:checked)")?.click();
  });
  await holds(talk.page, "devices-many");
  await talk.page.getByTestId("devices-done").tap();
  await send(talk, "x".repeat(TEXT_BYTES_MAX));
  expect((await talk.scene.desktop.hearAddressed()).to).toHaveLength(64);
  await talk.scene.sees("to", "To 64 devices");
  await holds(talk.page, "to-many");
});

itFull("offers an addressed draft with its label before a new pairing erases it and the choice", async () => {
  const talk = await household();
  const { page, scene } = talk;
  await choose(page, "Desk");
  await type(talk, "private");
  const desktop = new Desktop(scene.desktop.base);
  await page.goto(await desktop.show(scene.phone.url));
  await scene.sees("left-text", "To Desk");
  await page.getByTestId("replace").tap();
  await desktop.meet();
  await page.getByTestId("same").tap();
  await desktop.confirm();
  await desktop.finish();
  await desktop.tellGroups(["home"]);
  await page.getByTestId("composer").waitFor();
  expect([await talk.traces("private"), await talk.traces(DESK.id)]).toEqual([[], []]);
});

itFull("labels the draft that unpairing leaves, and erases the choice", async () => {
  const talk = await household();
  await choose(talk.page, "Desk");
  await type(talk, "private");
  await talk.scene.desktop.erase();
  await talk.scene.sees("left-text", "To Desk");
  await talk.page.getByTestId("understood").tap();
  await expect.poll(() => talk.traces("Desk")).toEqual([]);
});

itFull("fits in German, with long and equal names", async () => {
  const talk = await household({ locale: "de-DE" });
  const { page, scene } = talk;
  const long = { id: "00000000000000e1", name: "Arbeitszimmercomputer im Dachgeschoss" };
  await list(talk, [STUDY, PIXEL, DESK, { ...PIXEL, id: "00000000000000b2", computer: "Desk" }, long, ATTIC]);
  await talk.post(message(1, "Wer holt Brot?"), fromDesk(2, "https://example.org/zug"));
  await page.getByTestId("to").tap();
  await page.getByTestId("device-00000000000000b2").tap();
  await tick(page, long.name);
  await holds(page, "devices-de", true);
  await page.getByTestId("devices-done").tap();
  await scene.sees("to", "An Pixel (Desk) und Arbeitszimmer");
  await send(talk, "Danke!");
  await holds(page, "to-de", true);
  await list(talk, DEVICES);
  await scene.sees("to-problem", "sind nicht mehr in der Gruppe");
  await holds(page, "device-gone-de", true);
});
