// Drafts across the end of the page, other tabs and failing storage. A journey kills real browsers.

import type { Page } from "playwright-core";
import { expect, it } from "vitest";
import { itFull } from "../../tests/tier";
import { detailed, Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { holds } from "./looks";
import { message } from "./messages";

const open = useScenes();

async function type(talk: Talk, text: string, field = "composer"): Promise<void> {
  await talk.page.getByTestId(field).fill(text);
  await expect.poll(() => talk.traces(text)).toContain("single");
}

function hasDraft(page: Page, text: string): Promise<void> {
  return expect.poll(() => page.getByTestId("composer").inputValue()).toBe(text);
}

/** From the next write to the outbox on, the page stores nothing more: that write commits only if `commits`. */
function freezeAtSend(page: Page, commits: boolean): Promise<void> {
  return page.evaluate((commits) => {
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = function (names, mode, options) {
      const begun = transaction.call(this, names, mode, options);
      if (String(names) !== "single,outbox,texts,asked") return begun;
      IDBDatabase.prototype.transaction = transaction;
      const freeze = (event: Event): void => {
        event.stopImmediatePropagation();
        // An open transaction holds up all later ones.
        const store = transaction.call(this, [...this.objectStoreNames], "readwrite").objectStore("single");
        const spin = (): void => void (store.count().onsuccess = spin);
        spin();
        document.body.dataset["frozen"] = "";
      };
      if (commits) begun.addEventListener("complete", freeze);
      else freeze(new Event("none"));
      if (!commits) queueMicrotask(() => begun.abort());
      return begun;
    };
  }, commits);
}

it("restores a reply, and an edit with the draft behind it", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  await talk.post(message(1, "question"));
  await talk.write("mine");
  await talk.act("question", "reply");
  await type(talk, "half an answer");
  await scene.reload();
  await scene.sees("target", "Reply to Anna");
  await hasDraft(page, "half an answer");

  await talk.act("mine", "edit");
  await type(talk, "changed");
  await scene.reload();
  await hasDraft(page, "changed");
  await page.getByTestId("send").tap();
  expect(await scene.desktop.hearBody("edit")).toMatchObject({ position: 2, text: "changed" });
  await scene.reload();
  await hasDraft(page, "half an answer");
  expect(await page.getByTestId("target").count()).toBe(0);
});

it.each(["was deleted", "expired"])(
  "keeps the text of a reply whose message %s meanwhile, and nothing of that",
  async (fate) => {
    const talk = new Talk(await open());
    await talk.post(message(1, "secret"));
    await talk.act("secret", "reply");
    await type(talk, "half an answer");
    await talk.page.goto("about:blank");
    talk.messages = fate === "expired" ? [detailed(1, "secret", { expiresAt: Date.now() - 1 })] : [];
    await talk.revise();
    await talk.page.goto(talk.scene.phone.url);
    await expect.poll(() => talk.traces("secret")).toEqual([]);
    await hasDraft(talk.page, "half an answer");
    await talk.page.getByTestId("send").tap();
    expect((await talk.scene.desktop.hearBody("text")).text).toBe("half an answer");
  },
);

it("can't send a restored reply before its message has been read", async () => {
  const talk = new Talk(await open());
  await talk.post(message(1, "question"));
  await talk.act("question", "reply");
  await type(talk, "half an answer");
  await talk.page.addInitScript(() => {
    new MutationObserver(() => {
      const canSend = document.querySelector("[data-testid=send]:enabled") !== null;
      const hasTarget = document.querySelector("[data-testid=target]") !== null;
      if (canSend) document.body.dataset["firstSend"] ??= hasTarget ? "with target" : "without target";
    }).observe(document, { subtree: true, childList: true, attributes: true });
  });
  await talk.page.reload();
  await expect.poll(() => talk.page.locator("body").getAttribute("data-first-send")).toBe("with target");
});

it.each([true, false])(
  "has either the messages or the draft if the page ends at a send (committed: %s)",
  async (commits) => {
    const talk = new Talk(await open());
    const { page, scene } = talk;
    const photo = await scene.jpeg(64, 48);
    await scene.pick(["a.jpg", photo], ["b.jpg", photo]);
    await type(talk, "From the hut", "caption");
    await freezeAtSend(page, commits);
    await page.getByTestId("preview-send").tap();
    await page.locator("body[data-frozen]").waitFor({ state: "attached" });
    await scene.reload();
    if (commits) await scene.sees("album", "2 photos");
    await hasDraft(page, commits ? "" : "From the hut");
    expect(await page.getByTestId("message").count()).toBe(Number(commits));
  },
);

it("follows another tab, so that a draft is sent once", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  await type(talk, "from the first");
  const second = await scene.phone.tab();
  await hasDraft(second, "from the first");
  await second.getByTestId("composer").fill("from both");
  await expect.poll(() => talk.traces("from both")).toContain("single");
  await page.evaluate(() => dispatchEvent(new Event("focus")));
  await hasDraft(page, "from both");
  await page.getByTestId("send").tap();
  expect((await scene.desktop.hearBody("text")).text).toBe("from both");
  await hasDraft(second, "");
});

it("offers the draft of a group that is no longer shared, until it is deleted", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  await type(talk, "too late");
  await scene.share([]);
  await scene.sees("stranded-draft", "too late");
  await holds(page, "stranded-draft");
  await page.reload();
  await scene.sees("groups", "too late");
  await holds(page, "stranded-draft-in-list");
  await page.getByTestId("draft-delete").tap();
  await expect.poll(() => talk.traces("too late")).toEqual([]);
});

it("offers a draft once after the computer has unpaired the phone", async () => {
  const talk = new Talk(await open());
  await type(talk, "too late");
  await talk.scene.desktop.erase();
  await talk.scene.sees("left-text", "too late");
  await talk.page.getByTestId("understood").tap();
  await expect.poll(() => talk.traces("too late")).toEqual([]);
});

itFull("erases drafts when it is unpaired on the phone", async () => {
  const talk = new Talk(await open());
  await type(talk, "private");
  for (const test of ["back", "this-phone", "unpair", "unpair-confirm"]) await talk.page.getByTestId(test).tap();
  await talk.page.getByTestId("understood").waitFor();
  expect(await talk.traces("private")).toEqual([]);
});

it("warns while the storage is full, and offers the text if sending fails too", async () => {
  const talk = new Talk(await open());
  const { page, scene } = talk;
  const storage = await page.evaluateHandle(() => {
    const [{ put }, storage] = [IDBObjectStore.prototype, { isFull: true }];
    IDBObjectStore.prototype.put = function (value: { text?: string }, key) {
      if (storage.isFull && value.text !== undefined) throw new DOMException("no room", "QuotaExceededError");
      return put.call(this, value, key);
    };
    return storage;
  });
  await page.getByTestId("composer").fill("no room");
  await scene.sees("draft-unstored", "can’t be stored");
  await holds(page, "draft-unstored");
  await storage.evaluate((storage) => void (storage.isFull = false));
  await type(talk, "room again");
  await page.getByTestId("draft-unstored").waitFor({ state: "detached" });
  await storage.evaluate((storage) => void (storage.isFull = true));
  await page.getByTestId("composer").fill("full again");
  await page.getByTestId("send").tap();
  await scene.sees("dead-end", "The phone is full");
  await scene.sees("stranded-draft", "full again");
});
