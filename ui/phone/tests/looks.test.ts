// Every screen of the page in every look: axe finds nothing, nothing sticks out sideways, and
// everything that is touched is at least 44 px high and wide. With SCREENSHOTS=folder, each
// is drawn as well; with PICTURES=folder, the one for the documents.

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { launch } from "../../tests/browser";
import { itFull } from "../../tests/tier";
import { showEverything, Talk } from "./conversation_scene";
import { Desktop } from "./desktop";
import { Scene } from "./files_scene";
import { holds } from "./looks";
import { message } from "./messages";
import { BROWSER_OPTIONS, TestPhone } from "./page";
import { exif, segment, withSegments } from "./photos";
import { type Relay, startRelay } from "./relay";

const pictures = process.env["PICTURES"];
let relay: Relay;
let browser: Browser;

beforeAll(async () => {
  [relay, browser] = await Promise.all([startRelay(), launch(BROWSER_OPTIONS)]);
});

afterAll(async () => {
  await browser.close();
  await relay.close();
});

const LONG = "Überaus-langer-Gruppenname-ohne-jede-Lücke-der-niemals-aufhört-und-weitergeht";

async function shared(locale = "en-GB"): Promise<{ page: Page; desktop: Desktop; phone: TestPhone }> {
  const phone = await TestPhone.open(browser, relay, { locale });
  const desktop = new Desktop(relay.base);
  const page = await phone.pair(desktop);
  const day = 86_400_000;
  const own = { own: true, author: "Study" };
  desktop.messages.push(
    message(1, "Did anybody water the tomatoes? They looked sad this morning, and it is going to be over thirty degrees until Thursday.", { at: Date.now() - day - 9e6 }),
    message(2, "Milk, eggs, and the good bread if they have it.", { ...own, delivery: { state: "onRelay", onRelay: 2, total: 2, reason: null } }),
    message(3, "Yes, twice.", { author: "Jonas", via: "Pixel 9" }),
    message(4, "נתראה בשש ליד הספרייה", { author: "أميرة" }),
    message(5, "https://example.org/trains — the 8:14 still runs on Sundays.", { author: LONG }),
    message(6, "I'll bring it along.", { ...own, via: "Pocket", delivery: { state: "waiting", onRelay: 0, total: 2, reason: null } }),
    message(7, "x".repeat(90), { ...own, delivery: { state: "failed", onRelay: 0, total: 2, reason: "tooLarge" } }),
    message(8, "", { author: "Anna" }),
  );
  const unknown = desktop.messages.at(-1);
  if (unknown !== undefined) unknown.text = null;
  const group = { members: 3, unread: 0, last: 8, trouble: null };
  await desktop.tell({
    type: "groups",
    desktop: "Study",
    phone: "Pocket",
    language: "en",
    groups: [
      { ...group, id: "home", name: "Family" },
      { ...group, id: "work", name: "Allotment", trouble: "notConnected" },
      { ...group, id: "long", name: LONG, unread: 128, last: 900 },
      { ...group, id: "arab", name: "العائلة", members: 1, last: null },
    ],
  });
  await desktop.tellTail("home");
  await desktop.tell({ type: "tail", group: "long", from: null, messages: [message(900, "A preview that is longer than the line it stands in, as they are", { author: "Jonas" })] });
  await page.getByTestId("group").nth(3).waitFor();
  await expect.poll(() => page.locator("main").innerText()).toContain("Jonas");
  return { page, desktop, phone };
}

describe("every look holds", () => {
  it("of replies, reactions and what can be done with a message", async () => {
    const talk = new Talk(await Scene.open(browser, relay));
    const { page, scene } = talk;
    await showEverything(talk);
    await talk.row("Booked").getByTestId("state").tap();
    await holds(page, "details");
    await talk.act("platform");
    await holds(page, "actions");
    await page.getByTestId("delete").tap();
    await holds(page, "deletion");
    await page.getByTestId("deletion-close").tap();
    await talk.act("platform", "edit");
    await scene.desktop.tell({ type: "declined", group: "home", request: "react", code: "messageGone" });
    await scene.sees("declined", "react");
    await holds(page, "editing");
    await scene.phone.close();
  });

  itFull("of the dead ends", async () => {
    const phone = await TestPhone.open(browser, relay);
    await holds(await phone.tab(), "start");
    const page = await phone.tab(`${phone.url}#v=9`);
    await holds(page, "code-version", true);
    await phone.close();
  });

  itFull("of a pairing, step by step", async () => {
    const phone = await TestPhone.open(browser, relay);
    const desktop = new Desktop(relay.base, "Anna’s laptop in the study");
    const page = await phone.tab(await desktop.show(phone.url));
    await page.locator('[data-phase="waiting"]').waitFor();
    await holds(page, "pairing-waiting");
    await desktop.meet();
    await page.getByTestId("digits").waitFor();
    await holds(page, "pairing-digits");
    await page.getByTestId("same").click();
    await page.locator('[data-phase="confirming"]').waitFor();
    await holds(page, "pairing-confirm", true);
    await desktop.cancel();
    await page.getByTestId("dead-end").waitFor();
    await holds(page, "pairing-ended", true);
    await phone.close();
  });

  it("of the groups and a conversation", async () => {
    const { page, phone } = await shared();
    await holds(page, "groups");
    await page.getByTestId("group").first().click();
    await expect.poll(() => page.getByTestId("message").count()).toBe(8);
    await page.getByTestId("composer").fill("Back at six");
    await page.getByTestId("send").click();
    await expect.poll(() => page.getByTestId("message").count()).toBe(9);
    await holds(page, "conversation");
    await phone.context.route(/\/v1\//, (route) => route.abort());
    await page.getByTestId("composer").fill("a text that waits");
    await page.getByTestId("send").click();
    await expect.poll(() => page.getByTestId("link-line").count()).toBe(1);
    await holds(page, "conversation-unreachable", true);
    await phone.close();
  });

  itFull("of files: sending, receiving, viewing and browsing", async () => {
    const scene = await Scene.open(browser, relay);
    const { page, computer, desktop } = scene;
    const [content, film] = [await scene.jpeg(1600, 1200), Buffer.alloc(3_300_000)];
    const photo = computer.offer([{ name: "IMG_2041.jpg", content }], { image: [1600, 1200], caption: "The view from the hut" });
    await scene.post(computer.offer([{ name: `${LONG}.pdf`, content }], { state: "expired" }));
    await scene.post(computer.offer([{ name: "Trip" }, { name: "Tickets", parent: 0 }, { name: `${LONG}.bin`, content: film, parent: 0 }]));
    await scene.post(photo, { author: "Jonas" });
    await desktop.tell({ type: "thumbnail", group: "home", transfer: photo.transfer, jpeg: (await scene.jpeg(320, 240)).toString("base64url") });
    await page.getByTestId("thumbnail").waitFor();
    await holds(page, "files");
    const dialog = async (test: string, name: string, shown: string): Promise<void> => {
      await page.getByTestId(test).click();
      await page.getByTestId(shown).waitFor();
      await holds(page, `files-${name}`);
      await page.getByTestId(`${name}-close`).click();
    };
    await dialog("file-open", "viewer", "viewer-image");
    await dialog("file-browse", "listing", "listing-file");
    await dialog("attach", "sources", "attach-camera");
    await scene.pick(["garden.jpg", withSegments(content, segment(0xe1, "Exif\0\0", exif()))], ["film.mp4", film, "video/mp4"]);
    await scene.sees("preview-notes", "videos");
    await holds(page, "files-preview");
    computer.cutFrom = 2;
    await page.getByTestId("preview-send").click();
    await scene.accept(content.length + exif().length + 10);
    await scene.accept(film.length);
    await scene.sees("file-state", "No connection");
    await holds(page, "files-sending");
    await scene.phone.close();
  });

  itFull("of this phone, of what can't be read, and of a link that was lost", async () => {
    const { page, phone, desktop } = await shared();
    await page.getByTestId("this-phone").click();
    await holds(page, "phone");
    await page.getByTestId("unpair").click();
    await holds(page, "unpair");
    await page.getByTestId("unpair-cancel").click();
    await desktop.litter(16);
    await expect.poll(() => page.locator("main header").innerText()).toContain("16 items");
    await holds(page, "passed-over", true);
    await page.getByTestId("noted").click();
    await relay.stop();
    relay.lose();
    await relay.start();
    // The next attempt finds the mailbox gone and makes a new one.
    await expect.poll(() => page.locator("main header").innerText()).toContain("lost its data");
    await holds(page, "unconfirmed", true);
    await phone.close();
  });

  itFull("in German, and where there is nothing yet", async () => {
    const { page, phone, desktop } = await shared("de-DE");
    await holds(page, "groups-de", true);
    await page.getByTestId("group").nth(3).click();
    await page.getByTestId("conversation").waitFor();
    await holds(page, "empty-de", true);
    await page.getByTestId("back").click();
    await page.getByTestId("this-phone").click();
    await holds(page, "phone-de", true);
    await desktop.tell({ type: "groups", desktop: "Study", phone: "Pocket", language: "de", groups: [] });
    await page.getByTestId("back").click();
    await page.getByTestId("no-groups").waitFor();
    await holds(page, "no-groups-de", true);
    await desktop.erase();
    await page.getByTestId("dead-end").waitFor();
    await holds(page, "farewell-de", true);
    await phone.close();
  });
});

// Drawn on demand only: `scripts/screenshots --docs`.
if (pictures !== undefined) describe("the picture for the documents", () => {
  it("is of a conversation as it is", async () => {
    const phone = await TestPhone.open(browser, relay, { locale: "en-GB", scale: 2 });
    const desktop = new Desktop(relay.base, "Laptop");
    const page = await phone.pair(desktop);
    const [own, hour] = [{ own: true, author: "Laptop" }, 3_600_000];
    const delivered = (onRelay: number) => ({ ...own, delivery: { state: "onRelay" as const, onRelay, total: 3, reason: null } });
    desktop.messages.push(
      message(1, "Did anybody water the tomatoes?", { author: "Anna", at: Date.now() - 3 * hour }),
      message(2, "Yes, twice. The big one has fruit already.", { author: "Jonas", at: Date.now() - 2 * hour }),
      message(3, "Milk, eggs, and the good bread if they have it.", { ...delivered(3), at: Date.now() - hour }),
      message(4, "They have it. https://example.org/trains says that the 8:14 runs on Sundays, by the way.", { author: "Anna" }),
      message(5, "Then I’ll take that one.", { ...delivered(2), via: "Pocket" }),
    );
    const group = { members: 4, unread: 0, last: 5, trouble: null };
    await desktop.tell({ type: "groups", desktop: "Laptop", phone: "Pocket", language: "en", groups: [{ ...group, id: "home", name: "Family" }] });
    await desktop.tellTail("home");
    await page.getByTestId("composer").fill("Back at six");
    await page.getByTestId("send").click();
    await expect.poll(() => page.locator("main").innerText()).toContain("On relay, waiting for");
    mkdirSync(pictures ?? "", { recursive: true });
    await page.screenshot({ path: join(pictures ?? "", "phone.png") });
    await phone.close();
  });
});
