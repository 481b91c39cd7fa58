// Part of `make keep-data`: saves what the page of the built relay stores on a phone.

import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { showEverything, Talk } from "./conversation_scene";
import { useScenes } from "./files_scene";
import { KEPT_DATA, type KeptStore, readDatabase, STORE_FILE, UNSENT_FILE, UNSENT_TEXT } from "./kept_store";
import { message } from "./messages";
import { built } from "./relay";

const open = useScenes();

it("keeps a conversation, an unsent text and an unfinished upload", async () => {
  const scene = await open({ usesBuiltPage: true });
  const { page, phone, desktop, computer } = scene;
  const talk = new Talk(scene);
  await showEverything(talk);

  computer.cutFrom = 0;
  await scene.pick(["unsent.txt", UNSENT_FILE]);
  await page.getByTestId("preview-send").click();
  const offer = await desktop.hearBody("offerFiles");
  const files = computer.accept(offer, UNSENT_FILE.length);
  await talk.post(message(5, "unsent.txt", { id: offer.id, own: true, via: "Pocket", files }));
  await scene.sees("file-state", "No connection to Study");
  await expect.poll(() => scene.stored()).toContain("piece");

  await phone.context.route(/\/v1\/mailboxes\//, (route) => route.abort());
  await page.getByTestId("composer").fill(UNSENT_TEXT);
  await page.getByTestId("send").tap();
  await expect.poll(() => talk.traces(UNSENT_TEXT)).toContain("outbox");

  const { mailbox, token } = desktop.address;
  const kept: KeptStore = { atMs: Date.now(), address: { mailbox, token }, offer, database: await readDatabase(page) };
  const [, version = ""] = execFileSync(built("sealpost-relay"), ["--version"], { encoding: "utf8" }).split(/\s/);
  writeFileSync(join(KEPT_DATA, version, STORE_FILE), `${JSON.stringify(kept)}\n`, { flag: "wx" });
});
