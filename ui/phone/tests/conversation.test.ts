// Replies, reactions, edits, deletions and receipts on the page.

import { describe, expect, it } from "vitest";
import { avatarTint } from "../../src/avatar";
import type { Delivery } from "../src/feed";
import { detailed, Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { message } from "./messages";

const open = useScenes();
const talk = async (): Promise<Talk> => new Talk(await open());
const onRelay: Delivery = { state: "onRelay", onRelay: 3, total: 3, reason: null };

describe("the page shows", () => {
  it("quotes, edits, reactions, timers and lines about members, all as text", async () => {
    const { page, scene, conversation, post } = await talk();
    const markup = "<img src=x>";
    conversation.timer = 3_600;
    conversation.lines = [
      { at: Date.now() - 90_000, kind: "added", who: markup, other: "Anna", seconds: null },
      { at: 2, kind: "later", who: "", other: "", seconds: null },
      { at: Date.now(), kind: "left", who: "Ben", other: "", seconds: null },
    ];
    const reactions = [{ emoji: "👍", count: 5, names: ["Anna", markup], own: false }];
    await post(
      detailed(1, "old", { passedOnBy: markup }),
      detailed(2, "answer", {
        quote: { position: 1, author: "Anna", text: markup, expiresAt: null, passedOnBy: "Ben" },
        edited: true,
        reactions,
        expiresAt: Date.now() + 3_600_000,
      }),
      detailed(3, "orphan", { quote: { position: null, author: "", text: null, expiresAt: null } }),
    );
    const expected = {
      quote: markup,
      edited: "edited",
      reaction: "5",
      disappears: "Disappears on",
      timer: "1 hour",
      "passed-on": `Passed on by ${markup}`,
      "member-line": `Anna added ${markup}`,
    };
    for (const [name, words] of Object.entries(expected)) await scene.sees(name, words);
    await scene.sees("quote", "Passed on by Ben");
    await scene.sees("quote", "Original message not available");
    expect(
      (await page.locator(".scroller li").allInnerTexts()).map(
        (text) => /added|old|answer|orphan|left/.exec(text)?.[0],
      ),
    ).toEqual(["added", "old", "answer", "orphan", "left"]);
    expect(await page.locator("main img").count()).toBe(0);
  });

  it("delivery as a mark with words on a tap, and spelled out only for a failure", async () => {
    const { page, scene, post, row } = await talk();
    const own = { own: true, delivery: onRelay };
    await post(
      message(1, "sent", own),
      detailed(2, "partly", { receipts: { delivered: 2, read: 0 } }, own),
      detailed(3, "seen", { receipts: { delivered: 3, read: 1 } }, own),
      message(4, "refused", { ...own, delivery: { ...onRelay, state: "failed", reason: "tooLarge" } }),
    );
    await scene.sees("state", "too large");
    expect(await page.getByTestId("state").evaluateAll((all) => all.map((one) => one.dataset["sign"]))).toEqual([
      "onRelay",
      "onRelay",
      "read",
      "failed",
    ]);
    const width = async (text: string): Promise<number> =>
      (await row(text).locator(".words, .state.bad").boundingBox())?.width ?? 0;
    expect(await width("partly")).toBeLessThan(4);
    expect(await width("refused")).toBeGreaterThan(50);
    await row("partly").getByTestId("state").tap();
    expect(await width("partly")).toBeGreaterThan(50);
    await scene.sees("state", "Delivered to 2 of 3");
  });

  it("code as code, copies a text, and sets its own messages apart from the computer's", async () => {
    const { page, scene, post, row, write } = await talk();
    const text = "run `ls <b>`\n```sh\ncd /\n```";
    await post(message(1, text, { own: true, author: "Study" }));
    await write("mine");
    expect(await row("run").locator("code").allInnerTexts()).toEqual(["ls <b>", "cd /"]);
    expect(
      [await row("run").getAttribute("class"), await row("mine").getAttribute("class")].map((name) =>
        name?.includes("own"),
      ),
    ).toEqual([false, true]);
    await row("run").getByTestId("copy-message").tap();
    await scene.sees("copy-status", "Copied");
    await page.getByTestId("composer").press("Control+V");
    expect(await page.getByTestId("composer").inputValue()).toBe(text);
  });

  it("a group in the colour of its name, with the last message that is left", async () => {
    const all = await talk();
    await all.post(message(1, "earlier"), message(2, "last"));
    await all.page.getByTestId("back").tap();
    await all.scene.sees("group", "Anna: last");
    expect(avatarTint("Home")).not.toBe(avatarTint("home"));
    expect(await all.page.locator(".avatar").getAttribute("class")).toContain(`tint-${avatarTint("Home")}`);
    await all.revise(2);
    await all.scene.sees("group", "Anna: earlier");
  });

  it("passed-on messages without a vibration or an announcement, and only when they are near", async () => {
    const all = await talk();
    const { page, scene, post } = all;
    await all.write("first");
    await page.evaluate(
      () =>
        (navigator.vibrate = () =>
          Boolean((document.body.dataset["felt"] = `${document.body.dataset["felt"] ?? ""}once`))),
    );
    await post(
      ...Array.from({ length: 50_000 }, (_, index) => detailed(index + 2, `old ${index}`, { passedOnBy: "Anna" })),
    );
    await scene.sees("message-text", "old 49999");
    expect([
      await page.locator("body").getAttribute("data-felt"),
      await page.getByTestId("spoken").textContent(),
    ]).toEqual([null, ""]);
    await post(message(60_000, "new"));
    await scene.sees("spoken", "new");
    await expect.poll(() => page.locator("body").getAttribute("data-felt")).toBe("once");
  });

  it("a gap where messages were passed on below those that it has", async () => {
    const all = await talk();
    await all.post(...Array.from({ length: 20 }, (_, index) => message(100 + index, `new ${index}`)));
    await all.scene.sees("message-text", "new 19");
    await all.post(message(120, "newest"));
    all.messages.unshift(detailed(99, "passed on", { passedOnBy: "Anna" }));
    await all.revise();
    expect(await all.answerCheck()).toEqual([100]);
    await all.page.getByTestId("messages").evaluate((list) => (list.scrollTop = 0));
    await all.answerHistory();
    await all.scene.sees("passed-on", "Anna");
  });

  it("the place that was scrolled to just before a message arrived", async () => {
    const { page, scene, post } = await talk();
    await post(...Array.from({ length: 20 }, (_, index) => message(1 + index, `old ${index}`)));
    await scene.sees("message-text", "old 19");
    const list = page.getByTestId("messages");
    await list.evaluate((list) => {
      // Browsers report a scroll only with the next frame. Here the message always comes first.
      addEventListener("scroll", (event) => event.stopPropagation(), { capture: true });
      list.scrollTop = 0;
    });
    await post(message(21, "newest"));
    await scene.sees("spoken", "newest");
    expect(await list.evaluate((list) => list.scrollTop)).toBe(0);
  });
});

describe("the phone", () => {
  it("replies, and keeps its draft while it edits", async () => {
    const { page, scene, post, act, write } = await talk();
    const field = page.getByTestId("composer");
    await post(message(1, "question"));
    await write("mine");
    await field.fill("draft");
    await act("mine", "edit");
    expect(await field.inputValue()).toBe("mine");
    await field.fill("changed");
    await page.getByTestId("send").tap();
    expect(await scene.desktop.hearBody("edit")).toMatchObject({ group: "home", position: 2, text: "changed" });
    expect(await field.inputValue()).toBe("draft");
    await act("question", "reply");
    await scene.sees("target", "Reply to Anna");
    await page.getByTestId("send").tap();
    expect(await scene.desktop.hearBody("reply")).toMatchObject({ group: "home", position: 1, text: "draft" });
    await scene.sees("quote", "question");
    expect([await page.getByTestId("target").count(), await field.inputValue()]).toEqual([0, ""]);
  });

  it("keeps what was typed into an edit whose message is deleted", async () => {
    const chat = await talk();
    const field = chat.page.getByTestId("composer");
    await chat.post(message(1, "question"));
    await chat.write("mine");
    await field.fill("draft");
    await chat.act("mine", "edit");
    await field.fill("changed");
    await chat.revise(2);
    await expect.poll(() => field.inputValue()).toBe("draft\nchanged");
  });

  it("reacts from the quick row, from the keyboard and on a reaction", async () => {
    const { page, scene, post, act } = await talk();
    const heard = async (): Promise<unknown> => (await scene.desktop.hearBody("react")).emoji;
    await post(
      message(1, "first"),
      detailed(2, "second", { reactions: [{ emoji: "🎉", count: 1, names: ["Study"], own: true }] }),
    );
    await page.getByTestId("reaction").tap();
    expect(await heard()).toBeNull();
    await act("first", "quick-reaction");
    expect(await heard()).toBe("👍");
    await act("first");
    await page.getByTestId("other-emoji").fill("no");
    await scene.sees("emoji-hint", "one emoji");
    await page.getByTestId("other-emoji").fill("🦦");
    expect(await heard()).toBe("🦦");
  });

  it("offers to edit and delete for everyone only what it wrote, and names older members", async () => {
    const { page, scene, conversation, post, act, write } = await talk();
    conversation.outdated = ["Attic"];
    await post(message(1, "namesake", { own: true, via: "Pocket" }));
    await write("mine");
    await act("namesake");
    expect(await page.getByTestId("edit").count()).toBe(0);
    await page.getByTestId("delete").tap();
    expect(await page.getByTestId("delete-for-everyone").count()).toBe(0);
    await page.getByTestId("delete-for-me").tap();
    expect(await scene.desktop.hearBody("delete")).toMatchObject({ position: 1 });
    await act("mine", "delete");
    await scene.sees("outdated", "Attic may need an update");
    await page.getByTestId("delete-for-everyone").tap();
    expect(await scene.desktop.hearBody("deleteForEveryone")).toMatchObject({ position: 2 });
  });

  it("keeps a request through an outage and a reload, and shows its refusal", async () => {
    const { page, scene, post, act } = await talk();
    await post(message(1, "unwanted"));
    await scene.sees("message-text", "unwanted");
    await page.route("**/v1/**", (route) => route.abort());
    await act("unwanted", "delete", "delete-for-me");
    await scene.sees("deleting", "Deleting");
    await scene.reload();
    await scene.sees("state", "Waiting for Study");
    await page.unrouteAll();
    await scene.reload();
    await scene.desktop.hearBody("delete");
    await scene.desktop.tell({ type: "declined", group: "home", request: "delete", code: "notMember" });
    await scene.sees("declined", "Couldn’t delete the message: Study isn’t in this group any more");
    await scene.sees("message-text", "unwanted");
    await page.getByTestId("declined-close").tap();
    await page.getByTestId("declined").waitFor({ state: "detached" });
  });
});

it.each([
  ["en-GB", "My devices"],
  ["de-DE", "Meine Geräte"],
])("the default title fits a screen of 390 px in %s", async (locale, name) => {
  const scene = await open({ locale, width: 390 });
  const groups = [{ id: "home", name, members: 1, unread: 0, last: null, trouble: null }];
  await scene.desktop.tell({ type: "groups", desktop: "Anna’s laptop", phone: "Pocket", language: "en", groups });
  const title = scene.page.getByRole("heading", { name });
  expect(await title.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
});
