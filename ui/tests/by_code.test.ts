// Files that are sent to anybody, or received, with a code.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, DEFAULT_SIZE, openGroup, play, sample, settled, useWindows } from "./fixture";
import { press } from "./scene";
import { offered } from "./scenes_codes";
import { itFull } from "./tier";

const open = useWindows();

const calls = (page: Page) => sample(page, (app) => app.byCode.calls);
const commands = async (page: Page) => (await calls(page)).map(([name]) => name);
const held = (page: Page) => sample(page, (app) => app.files.attached.size);
const drop = (page: Page) => sample(page, (app) => app.emit("file-drag", "dropped"));
const focused = (page: Page, testid: string) => page.locator(`[data-testid="${testid}"]:focus`).waitFor();
const shows = (page: Page, testid: string, text: string | RegExp) =>
  at(page, testid).filter({ hasText: text }).waitFor();

async function withCode(): Promise<Page> {
  const page = await open();
  await page.keyboard.press("Control+t");
  await at(page, "text-to-send").fill("For later");
  await press("code-pick-files", "keep-location", "text-get-code")(page);
  await at(page, "spoken-code").waitFor();
  return page;
}

describe("sending files", () => {
  it("works without a group, from a drop to the delivery", async () => {
    const page = await open("?scene=first", DEFAULT_SIZE);
    await press("texts-way")(page);
    await sample(page, (app) => app.emit("file-drag", "entered"));
    await at(page, "drop-overlay").waitFor();
    await drop(page);
    await at(page, "keep-location").waitFor();
    // Neither the public servers nor a relay that is off are preselected.
    expect(await at(page, "text-get-code").isDisabled()).toBe(true);
    await press("code-relay-here", "text-get-code")(page);
    await shows(page, "spoken", "7, velvet, cottage, abbey");
    expect(await calls(page)).toEqual([["send", { ids: [1, 2], keepLocation: false, relay: null }]]);
    await at(page, "qr-code").locator("svg").waitFor();
    await press("copy-code-link")(page);
    await expect.poll(() => sample(page, (app) => app.copied)).toEqual(["wormhole-transfer:7-velvet-cottage-abbey"]);
    await sample(page, (app) => app.byCode.move("given", 440_000_000));
    expect(await page.locator("progress").evaluate((bar: HTMLProgressElement) => bar.position)).toBe(0.5);
    await focused(page, "code-files");
    await sample(page, (app) => app.byCode.finish("given"));
    await shows(page, "spoken", "Delivered");
    await expect.poll(() => held(page)).toBe(0);
  });

  itFull("keeps them after a failure, for another relay", async () => {
    const page = await withCode();
    await sample(page, (app) => app.byCode.fail("given", { code: "code-wrong", args: {} }));
    await page.locator("[data-code=code-wrong]").waitFor();
    await press("text-end", "code-relay-public", "text-get-code")(page);
    await shows(page, "spoken-relay", "public servers");
    expect((await calls(page))[1]).toEqual(["send", { ids: [1, 2], keepLocation: true, relay: "public" }]);
  });

  itFull("refuses a drop while the code is in use, and starts anew with one afterwards", async () => {
    const page = await withCode();
    await drop(page);
    await page.locator("[data-code=not-available-code-busy]").waitFor();
    await expect.poll(() => held(page)).toBe(2);
    await sample(page, (app) => app.byCode.finish("given"));
    await press("tab-receive-text")(page);
    await drop(page);
    expect(await at(page, "keep-location").isChecked()).toBe(false);
    expect(await at(page, "error").count()).toBe(0);
    await press("attachment-remove", "attachment-remove")(page);
    await focused(page, "code-pick-files");
    expect(await at(page, "text-to-send").inputValue()).toBe("For later");
  });

  itFull("needs an address and readable files, and forgets the files at a lock", async () => {
    const page = await withCode();
    await press("file-cancel", "code-relay-other")(page);
    expect(await at(page, "text-get-code").isDisabled()).toBe(true);
    await sample(page, (app) => (app.files.chosen = ["Missing.pdf"]));
    await press("code-relay-here", "code-pick-files")(page);
    await at(page, "attachment-error").waitFor();
    expect(await at(page, "text-get-code").isDisabled()).toBe(true);
    await play(page, "set", { screen: "keychain", keychain: { kind: "locked", mayChoosePassphrase: false } });
    await play(page, "set", { screen: "ready", keychain: null });
    await at(page, "text-to-send").waitFor();
  });

  itFull("takes what a file manager hands over when there is no group", async () => {
    const page = await open("?scene=first");
    await play(page, "set", { destination: { id: 1, place: "sendFile", group: null, invitation: null } });
    await shows(page, "code-drop", "Tickets");
  });
});

describe("receiving files", () => {
  it("asks first, goes on behind other pages, and shows the folder", async () => {
    const page = await open();
    await offered(page);
    await focused(page, "code-files");
    expect(await at(page, "code-files").getAttribute("aria-label")).toMatch(/rental agreement.*\d\sM/);
    await page.keyboard.press("Enter");
    await settled(page);
    expect(await commands(page)).toEqual(["receive"]);
    await page.keyboard.press("Tab");
    await page.keyboard.press("Enter");
    await shows(page, "file-state", "Receiving");
    await openGroup(page, "family");
    await sample(page, (app) => app.byCode.finish("taken"));
    await shows(page, "code-transfer", /Saved in .?Downloads/);
    await press("code-transfer", "file-show", "file-launch", "text-again")(page);
    await focused(page, "text-code-input");
    expect(await commands(page)).toEqual(["receive", "accept", "show", "open"]);
    expect(await at(page, "code-transfer").count()).toBe(0);
  });

  itFull("can be declined, or saved elsewhere when Downloads is refused", async () => {
    const page = await open();
    await offered(page);
    await press("offer-decline")(page);
    expect(await at(page, "text-code-input").inputValue()).toBe("");
    expect(await sample(page, (app) => app.view.codes.textTaken)).toBeNull();
    await offered(page);
    await play(page, "refuse", "accept_to_downloads", "file-not-saved");
    await press("offer-accept")(page);
    await at(page, "error").waitFor();
    await press("offer-accept-to")(page);
    await at(page, "error").waitFor({ state: "detached" });
    expect((await calls(page)).slice(2)).toEqual([["accept", { folder: "/home/anna/Documents" }]]);
  });

  it.each([
    [[], "7-velvet-cottage-abbey"],
    [["code-literal"], "wormhole-transfer:7-velvet-cott-abbey%3F"],
  ])("corrects a code only if the user doesn't want it as typed: %j", async (choices, code) => {
    const page = await open();
    await press("add-group", "texts-way", "tab-receive-text")(page);
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "text-code-input").fill("7 velvet cott abbey");
    await shows(page, "code-understood", "7-velvet-cottage-abbey");
    expect(await at(page, "code-literal").count()).toBe(0);
    await at(page, "text-code-input").fill("7-velvet-cott-abbey?");
    await at(page, "code-literal").waitFor();
    await press(...choices, "receive-text")(page);
    await expect.poll(() => calls(page)).toEqual([["receive", { code, relay: "192.168.178.24" }]]);
  });

  it("names a link's relay, and uses the public servers only once they are chosen", async () => {
    const page = await open();
    await press("add-group", "texts-way", "tab-receive-text")(page);
    expect(await at(page, "code-relay-public").isChecked()).toBe(false);
    const field = at(page, "text-code-input");
    await field.fill("wormhole-transfer:4-purple-sausages?rendezvous=ws://relay.example.org/v1");
    await shows(page, "link-relay", "relay.example.org");
    await field.fill("wormhole-transfer:");
    await at(page, "error").waitFor();
    expect(await at(page, "receive-text").isDisabled()).toBe(true);
    await field.fill("wormhole-transfer:4-purple-sausages");
    await at(page, "link-public").waitFor();
    await field.press("Enter");
    await settled(page);
    expect(await calls(page)).toEqual([]);
    await press("link-public", "receive-text")(page);
    await expect
      .poll(() => calls(page))
      .toEqual([["receive", { code: "wormhole-transfer:4-purple-sausages", relay: "public" }]]);
  });
});
