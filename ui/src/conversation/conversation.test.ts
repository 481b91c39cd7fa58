import { describe, expect, it, vi } from "vitest";
import { makeApi } from "../api";
import type { GroupView, MessageView } from "../bindings";
import type { FileMessage } from "../files/offer";
import { historySentence } from "../history";
import { SampleApp } from "../samples/channel";
import { historyEntry } from "../samples/lists";
import { Desk } from "../state.svelte";
import { MessageActions } from "./actions.svelte";
import { emojiText, loadEmoji, searchEmoji } from "./emoji";
import { QUICK_REACTIONS } from "./reactions";
import { timerChoices, timerText } from "./timer";

// The menu asks which kind of element was clicked, and what is selected.
for (const name of ["Node", "Element", "HTMLInputElement", "HTMLTextAreaElement"]) vi.stubGlobal(name, Date);
vi.stubGlobal("getSelection", () => null);

async function openDesk() {
  const app = new SampleApp("chat", "en", 0);
  const desk = new Desk(makeApi(app), () => false);
  await desk.open();
  return { app, desk };
}

describe("a message's menu", () => {
  it.each<[string, Partial<MessageView>, Partial<GroupView>, string]>([
    ["an own text", {}, {}, "copy reply react edit forward select details delete delete-everywhere"],
    [
      "one from this device's phone",
      { via: "Moto" },
      {},
      "copy reply react edit forward select details delete delete-everywhere",
    ],
    ["another's text", { own: false, authorId: "anna" }, {}, "copy reply react forward select details delete"],
    [
      "an own text from an earlier membership",
      { authorId: "earlier" },
      {},
      "copy reply react forward select details delete",
    ],
    [
      "a note in a group of one",
      {},
      { status: "new", members: [] },
      "copy reply react edit forward select details delete",
    ],
    ["a group that has ended", {}, { status: "notJoined" }, "copy forward select details delete"],
  ])("fits %s", async (_, change, groupChange, ids) => {
    const { app, desk } = await openDesk();
    const actions = new MessageActions(desk, {
      group: () => ({ ...app.group("chat"), ...groupChange }),
      messages: () => app.rows("chat"),
      focusComposer: () => undefined,
      showMessage: () => undefined,
    });
    const items = actions.menu(Object.assign(app.rows("chat")[1] as MessageView, change), null, {} as DOMRect);
    expect(items.map(({ id }) => id).join(" ")).toBe(ids);
  });
});

describe("what shows a message elsewhere", () => {
  it("follows its edit and its deletion: the composer and the search", async () => {
    const { app, desk } = await openDesk();
    desk.composing.set("chat", { message: app.rows("chat")[2] as MessageView, edit: null });
    desk.search.type("platform");
    await desk.search.run();
    app.update("chat", 3, { text: "From platform 9" });
    await expect.poll(() => desk.composing.target("chat")?.message).toMatchObject({ text: "From platform 9" });
    await expect.poll(() => desk.search.hits.map(({ snippet }) => snippet)).toEqual(["From platform 9"]);
    app.erase("chat", 3);
    await expect.poll(() => [desk.composing.target("chat"), desk.search.hits]).toEqual([null, []]);
  });

  it("loses a deleted image: the viewer", async () => {
    const { app, desk } = await openDesk();
    const images = { kind: "files", thumbnail: {}, transfer: { state: "done" } };
    const rows = app
      .rows("chat")
      .slice(0, 3)
      .map((row) => Object.assign(row, images) as FileMessage);
    desk.files.view("chat", rows[2] as FileMessage);
    app.erase("chat", 1);
    await expect.poll(() => desk.files.viewing?.positions).toEqual([2, 3]);
    expect(desk.files.viewing?.isGone).toBe(false);
    app.erase("chat", 3);
    await expect.poll(() => desk.files.viewing?.isGone).toBe(true);
  });
});

describe("a timer", () => {
  it("is stated exactly", () => {
    expect([null, 5, 90, 3600, 14 * 86_400, 365 * 86_400].map(timerText)).toEqual([
      "Off",
      "5 seconds",
      "90 seconds",
      "1 hour",
      "2 weeks",
      "365 days",
    ]);
  });

  it("is among the choices once, whoever set it", () => {
    expect(timerChoices(90).slice(-3)).toEqual([300, 90, 30]);
    expect(timerChoices(30)).toEqual(timerChoices(null));
  });

  it("has another sentence when it is turned off", () => {
    expect(historySentence(historyEntry("timerSet", "me", "", 0))).toBe("This device turned off disappearing messages");
  });
});

describe("the emoji", () => {
  it("include the quick reactions with the same bytes", async () => {
    expect((await loadEmoji()).map((one) => emojiText(one, 0))).toEqual(expect.arrayContaining(QUICK_REACTIONS));
  });

  it("are found by name before keyword", async () => {
    const all = await loadEmoji();
    expect(searchEmoji(all, " CAT ")[0]?.annotation).toBe("cat");
    expect(searchEmoji(all, "cat zzzz")).toEqual([]);
  });
});
