// The main job, as a person does it: start, pair from either side, write, read.

import { describe, expect, it } from "vitest";
import { at, openGroup, play, sample, settled, useWindows } from "./fixture";
import { addComputer, showLink } from "./scene";
import { itFull } from "./tier";

const KEY = "38ab664bd86f77d7e66bdd9ae0792913a94fd8b33a1260027e4b46c1f4884c67";
const LINK = `trueseal://${KEY}@192.168.178.24:7700?push=7701#tsp1_q83vASNFZ4mrze8BI0Vni`;

const open = useWindows();

describe("the admitting side", () => {
  it("goes from the first start to the first message with a second computer in three clicks", async () => {
    const page = await open("?scene=first");
    expect(await at(page, "device-name").inputValue()).toBe("Laptop");
    await at(page, "start-group").click();
    await at(page, "tab-computer").click();
    await at(page, "spoken-code").waitFor();
    await play(page, "request", "group-1", "Pixel 9", ["lemon", "orbit", "patient", "quilt"]);
    expect(await at(page, "words").innerText()).toMatch(/lemon[^]*orbit[^]*patient[^]*quilt/);
    await at(page, "accept").click();
    await at(page, "paired").waitFor();
    expect(await at(page, "composer").evaluate((field) => field === document.activeElement)).toBe(true);
    await page.keyboard.type("Hello");
    await page.keyboard.press("Enter");
    await at(page, "delivery-state").and(page.locator('[data-state="onRelay"]')).waitFor();
    expect(await at(page, "delivery-state").innerText()).toBe("On relay");
    expect(await at(page, "paired").count()).toBe(0);
  });

  itFull("copies the link and says so", async () => {
    const page = await open();
    await showLink(page);
    expect(await at(page, "invitation-link").inputValue()).toMatch(/^trueseal:\/\//);
    await at(page, "copy-link").click();
    await page.getByText("Copied").first().waitFor();
    const copied = await page.evaluate(() => (globalThis as unknown as { sampleApp: { copied: string[] } }).sampleApp.copied);
    expect(copied).toEqual([await at(page, "invitation-link").inputValue()]);
  });

  itFull("closes the code when its page is left", async () => {
    const page = await open();
    await showLink(page);
    await at(page, "back").click();
    await at(page, "code-closed-left").waitFor();
  });

  itFull("closes the code when its request is dismissed, and offers a new one", async () => {
    const page = await open();
    await showLink(page);
    await play(page, "request", "devices", "Stranger");
    await at(page, "dismiss").click();
    await at(page, "join-request").waitFor({ state: "detached" });
    await at(page, "new-code").click();
    await at(page, "qr-code").locator("svg").waitFor();
  });

  itFull("opens no new code by itself when one closes that was there before its page", async () => {
    const page = await open();
    await addComputer(page);
    await at(page, "spoken-code").waitFor();
    for (const tab of [0, 1]) await page.getByRole("tab").nth(tab).click();
    await play(page, "change", "devices", { pairing: null, pairingClosed: "expired" });
    await at(page, "new-code").waitFor();
    await settled(page);
    expect(await sample(page, (app) => app.group("devices").pairing)).toBeNull();
  });
});

describe("the joining side", () => {
  it("takes a wrapped link, says which relay before it connects, compares and waits", async () => {
    const page = await open("?scene=first");
    await at(page, "join-with-code").click();
    await at(page, "invitation-input").fill(`<${LINK.slice(0, 60)}\n${LINK.slice(60, 100)}\n${LINK.slice(100)}>`);
    expect(await at(page, "preview-relay").innerText()).toBe("192.168.178.24");
    await at(page, "connect").click();
    await at(page, "words-same").waitFor();
    expect((await at(page, "words").innerText()).match(/[a-z]+/g)).toEqual(["harbor", "velvet", "cactus", "march"]);
    await at(page, "words-same").click();
    await page.getByText("Now choose “They match”").waitFor();
    await play(page, "change", "joining", { status: "member" });
    await at(page, "paired").waitFor();
    await at(page, "composer").waitFor();
  });

  itFull("can stop at the words and while it waits, and is back at the start", async () => {
    for (const button of ["words-different", "cancel-join"]) {
      const page = await open("?scene=first");
      await at(page, "join-with-code").click();
      await at(page, "invitation-input").fill(LINK);
      await at(page, "connect").click();
      await at(page, button).click();
      await at(page, "device-name").waitFor();
    }
  });

  itFull("joins a group again in its old entry, with its messages", async () => {
    const page = await open();
    await openGroup(page, "removed");
    const groups = await at(page, "group").count();
    await at(page, "join-again").click();
    await at(page, "invitation-input").fill(LINK);
    await page.keyboard.press("Enter");
    await at(page, "words-same").click();
    await page.getByText("Now choose “They match”").waitFor();
    await play(page, "change", "removed", { status: "member", statusReason: null });
    await at(page, "composer").waitFor();
    await at(page, "message").first().waitFor();
    expect(await at(page, "group").count()).toBe(groups);
  });

  itFull("names what is wrong with a code, in three parts", async () => {
    const page = await open("?scene=first");
    await at(page, "join-with-code").click();
    for (const [text, code] of [["https://example.org", "invitation-invalid-scheme"], [LINK.slice(0, 90), "invitation-invalid-token"], ["   \n", null]] as const) {
      await at(page, "invitation-input").fill(text);
      if (code === null) await at(page, "error").waitFor({ state: "detached" });
      else await page.locator(`[data-testid="error"][data-code="${code}"]`).waitFor();
      expect(await at(page, "connect").isDisabled()).toBe(true);
    }
  });

  itFull("asks for the relay of a bare code", async () => {
    const page = await open("?scene=first");
    await at(page, "join-with-code").click();
    await at(page, "invitation-input").fill("tsp1_q83vASNFZ4mrze8BI0Vni");
    await at(page, "relay-address").waitFor();
    expect(await at(page, "connect").isDisabled()).toBe(true);
    await at(page, "relay-address").fill(LINK.split("#")[0] ?? "");
    expect(await at(page, "connect").isDisabled()).toBe(false);
  });

  it("reads a picture that is opened, pasted or dropped", async () => {
    const page = await open("?scene=first");
    await at(page, "join-with-code").click();
    const file = { name: "code.png", mimeType: "image/png", buffer: Buffer.alloc(400, 7) };
    await at(page, "image-input").setInputFiles(file);
    await at(page, "invitation-preview").waitFor();
    for (const kind of ["paste", "drop"]) {
      await at(page, "invitation-input").fill("");
      await at(page, "invitation-preview").waitFor({ state: "detached" });
      // The app reads both itself: WebKitGTK gives the page no files.
      if (kind === "paste") await at(page, "invitation-input").dispatchEvent("paste");
      else await sample(page, (app) => { app.emit("file-drag", "dropped"); });
      await at(page, "invitation-preview").waitFor();
    }
    await at(page, "image-input").setInputFiles({ ...file, buffer: Buffer.alloc(10) });
    await page.locator('[data-code="image-holds-no-code"]').waitFor();
    // A picture may hold another code than an invitation, or this device's own.
    await play(page, "refuse", "read_invitation", "invitation-invalid", { part: "scheme" });
    await at(page, "image-input").setInputFiles(file);
    await page.locator('[data-code="invitation-invalid-scheme"]').waitFor();
    await play(page, "refuse", "read_invitation", "invitation-is-own");
    await at(page, "image-input").setInputFiles(file);
    await page.locator('[data-code="invitation-is-own"]').waitFor();
    expect(await at(page, "connect").isDisabled()).toBe(true);
  });
});

describe("the composer", () => {
  it("sends on Enter, breaks on Shift+Enter, and leaves an input method alone", async () => {
    const page = await open();
    await at(page, "composer").fill("one");
    await page.keyboard.press("Shift+Enter");
    await page.keyboard.type("two");
    await at(page, "composer").evaluate((field) => {
      for (const init of [{ isComposing: true }, { keyCode: 229 }]) {
        field.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true, ...init }));
      }
    });
    expect(await at(page, "composer").inputValue()).toBe("one\ntwo");
    await page.keyboard.press("Enter");
    await page.waitForFunction(() => document.querySelector<HTMLTextAreaElement>('[data-testid="composer"]')?.value === "");
    await at(page, "message-text").last().getByText("two").waitFor();
    expect(await at(page, "message-text").last().locator("p").allInnerTexts()).toEqual(["one", "two"]);
  });

  itFull("keeps each group's draft, and cuts nothing that is too long", async () => {
    const page = await open();
    await at(page, "composer").fill("half a thought");
    await openGroup(page, "empty");
    expect(await at(page, "composer").inputValue()).toBe("");
    await openGroup(page, "devices");
    expect(await at(page, "composer").inputValue()).toBe("half a thought");
    const long = "ä".repeat(30_721);
    await at(page, "composer").fill(long);
    expect(await at(page, "byte-counter").innerText()).toContain("1 character too long");
    expect(await at(page, "send").isDisabled()).toBe(true);
    expect((await at(page, "composer").inputValue()).length).toBe(long.length);
  });
});

describe("the panels", () => {
  it("switch the relay off and on, and list the members with this device", async () => {
    const page = await open();
    await at(page, "show-relay").click();
    expect(await at(page, "relay-switch").getAttribute("aria-checked")).toBe("true");
    await at(page, "relay-switch").click();
    await page.locator('[data-testid="relay-card"][data-state="off"]').waitFor();
    await at(page, "relay-switch").click();
    await page.locator('[data-testid="relay-card"][data-state="on"]').waitFor();
    await at(page, "show-members").click();
    expect(await at(page, "member").first().innerText()).toContain("This device");
    await page.keyboard.press("Escape");
    await at(page, "members-panel").waitFor({ state: "detached" });
    await settled(page);
    expect(await page.evaluate(() => document.activeElement?.id)).toBe("composer");
  });

  itFull("show where a message is for each device, and give the focus back", async () => {
    const page = await open();
    await openGroup(page, "states");
    const state = at(page, "delivery-state").nth(3);
    await state.focus();
    await page.keyboard.press("Enter");
    expect(await at(page, "recipients").locator("li").first().innerText()).toMatch(/Anna[^]*Failed/);
    await page.keyboard.press("Escape");
    await page.locator("dialog").waitFor({ state: "detached" });
    expect(await state.evaluate((button) => button === document.activeElement)).toBe(true);
  });
});

describe("a group that is damaged", () => {
  it.each([["failed:storage", "start-group"], ["one-closed", "composer"]])("can be left behind in %s", async (scene, then) => {
    const page = await open(`?scene=${scene}`);
    await at(page, "retire-group").click();
    expect(await page.locator("dialog").innerText()).toContain("Nothing is deleted");
    await at(page, "confirm-go").click();
    await at(page, then).waitFor();
    await at(page, "error").waitFor({ state: "detached" });
  });
});

describe("the keys", () => {
  itFull("have words and a way on for each trouble of the keychain", async () => {
    const titles = new Set<string>();
    for (const kind of ["missing", "locked", "dismissed"]) {
      const page = await open(`?scene=keychain:${kind}`);
      titles.add(await at(page, "keychain-trouble").innerText());
      await at(page, "try-keychain-again").click();
      await page.getByText("with the same result").waitFor();
      expect(await at(page, "use-passphrase").count()).toBe(kind === "missing" || kind === "dismissed" ? 1 : 0);
    }
    expect(titles.size).toBe(3);
  });

  it("lie behind a passphrase if that was chosen", async () => {
    const page = await open("?scene=keychain:missing");
    await at(page, "use-passphrase").click();
    await at(page, "passphrase").fill("correct horse");
    await at(page, "passphrase-again").fill("correct hors");
    expect(await at(page, "passphrase-submit").isDisabled()).toBe(true);
    await at(page, "passphrase-again").fill("correct horse");
    await at(page, "passphrase-submit").click();
    await at(page, "device-name").waitFor();
  });

  it("open with the right passphrase only", async () => {
    const page = await open("?scene=passphrase");
    await at(page, "passphrase").fill("wrong");
    await page.keyboard.press("Enter");
    await page.locator('[data-code="passphrase-wrong"]').waitFor();
    await at(page, "passphrase").fill("correct horse");
    await page.keyboard.press("Enter");
    await at(page, "groups").waitFor();
  });
});
