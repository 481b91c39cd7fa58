// Attaching files, the preview, and what becomes of the draft.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, openGroup, play, sample, useWindows } from "./fixture";
import { press } from "./scene";
import { attach, tray } from "./scenes_files";
import { itFull } from "./tier";

const open = useWindows();

const names = (page: Page) => at(page, "attachment").getByTestId("file-name").allTextContents();
const closed = (page: Page) => at(page, "attachments").waitFor({ state: "detached" });
const held = (page: Page) => sample(page, (app) => app.files.attached.size);
const sends = (page: Page) => sample(page, (app) => app.files.sends);
const drop = (page: Page) => sample(page, (app) => app.emit("file-drag", "dropped"));

/** Pastes into the field that has the focus. Returns whether the page left the paste to the browser. */
function paste(page: Page, data: Record<string, string>): Promise<boolean> {
  return page.evaluate((entries) => {
    const clipboardData = new DataTransfer();
    for (const [type, value] of entries) clipboardData.setData(type, value);
    const event = new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true });
    return document.activeElement?.dispatchEvent(event) ?? true;
  }, Object.entries(data));
}

describe("the preview", () => {
  it("takes the draft as its caption, returns it when cancelled, and clears it when sent", async () => {
    const page = await open();
    await at(page, "composer").fill("For the trip");
    await attach(page);
    await page.keyboard.type(" on Friday");
    await page.keyboard.press("Escape");
    await closed(page);
    expect(await at(page, "composer").inputValue()).toBe("For the trip on Friday");
    await expect.poll(() => held(page)).toBe(0);

    await page.keyboard.press("Control+o");
    await at(page, "attachment-remove").last().click();
    await page.keyboard.press("Enter");
    await closed(page);
    expect(await sends(page)).toEqual([
      { group: "devices", ids: [3], caption: "For the trip on Friday", keepLocation: false, replyTo: null, to: null },
    ]);
    await at(page, "thumbnail").waitFor();
    expect(await at(page, "composer").inputValue()).toBe("");
    expect(await page.evaluate(() => document.activeElement?.id)).toBe("composer");
  });

  it("keeps what could not be sent, without the caption that was", async () => {
    const page = await open();
    await sample(page, (app) => void (app.files.sendsMax = 1));
    await attach(page);
    await at(page, "keep-location").check();
    await at(page, "caption").fill("Both");
    await at(page, "attach-send").click();
    await page.locator('dialog [data-code="storage-full"]').waitFor();
    expect(await names(page)).toEqual(["Tickets.pdf"]);
    await at(page, "attach-send").click();
    await closed(page);
    expect(await sends(page)).toMatchObject([
      { caption: "Both", keepLocation: true },
      { caption: "", ids: [2] },
    ]);
  });

  itFull("sends nothing while a file is unreadable or the relay takes none", async () => {
    const page = await open();
    await sample(page, (app) => void app.files.chosen.push("Missing.odt"));
    await attach(page);
    await at(page, "attachment-error").waitFor();
    expect(await at(page, "attach-send").isDisabled()).toBe(true);
    await at(page, "attachment-remove").last().click();
    expect(await at(page, "attach-send").isDisabled()).toBe(false);
    await at(page, "attach-cancel").click();
    await play(page, "refuse", "check_files", "file-refused", { kind: "relayTooOld" });
    await sample(page, (app) => void app.files.chosen.pop());
    await attach(page);
    await page.locator('[data-code="file-refused-relay-too-old"]').waitFor();
    expect(await at(page, "attach-send").isDisabled()).toBe(true);
  });

  it("leaves out a folder's unreadable files by choice, and names what is left out", async () => {
    const page = await open();
    await sample(page, (app) => {
      app.files.chosen.push("Locked/");
      app.files.changes.named.push({ path: "Locked/key.pem", kind: "unreadable", newName: null });
    });
    await attach(page);
    await at(page, "attachment-error").waitFor();
    expect(await at(page, "attach-send").isDisabled()).toBe(true);
    await at(page, "attachment-skip").click();
    await at(page, "attachment-skipped").locator("summary").click();
    await at(page, "attachment-skipped").getByText("Holiday photos/Originals").waitFor();
    await at(page, "attach-send").click();
    await closed(page);
    await at(page, "file-changes").last().locator("summary").click();
    await page.getByText("Locked/key.pem").waitFor();
  });

  it("holds back an early Enter if a location turns out to stay", async () => {
    const page = await open();
    await sample(page, (app) => {
      const call = app.call.bind(app);
      const entered = new Promise((resolve) => addEventListener("keyup", ({ key }) => key === "Enter" && resolve(key)));
      app.call = async (command, args) => {
        if (command === "preview_attachment") await entered;
        return call(command, args);
      };
    });
    await press("attach", "menu-attach-folder")(page);
    await at(page, "caption").press("Enter");
    await at(page, "attachment-location").waitFor();
    await page.locator('[data-testid="attach-send"]:enabled').waitFor();
    expect(await sends(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await closed(page);
    expect(await sends(page)).toHaveLength(1);
  });

  it("does not outlive a lock", async () => {
    const page = await open("?scene=passphrase-kept");
    await attach(page);
    await sample(page, (app) => app.call("lock", {}));
    await closed(page);
    await at(page, "passphrase").fill("correct horse");
    await page.keyboard.press("Enter");
    await at(page, "composer").waitFor();
    expect(await at(page, "attachments").count()).toBe(0);
  });
});

describe("a drop", () => {
  it("goes to the open group, joins an open preview, and asks for the group elsewhere", async () => {
    const page = await open();
    await openGroup(page, "family");
    await sample(page, (app) => app.emit("file-drag", "entered"));
    expect(await at(page, "drop-overlay").innerText()).toContain("Family");
    await drop(page);
    expect(await at(page, "attach-outdated").innerText()).toContain("Jonas");
    await drop(page);
    await expect.poll(() => names(page)).toHaveLength(4);
    expect(await at(page, "attach-group").count()).toBe(0);
    await at(page, "attach-cancel").click();
    expect(await at(page, "drop-overlay").count()).toBe(0);

    await at(page, "settings").click();
    await drop(page);
    await at(page, "attach-group").selectOption("empty");
    await at(page, "attach-send").click();
    await page.locator('[data-group="empty"][aria-current]').waitFor();
    expect(await sends(page)).toMatchObject([{ group: "empty" }]);
  });
});

describe("a paste", () => {
  it("attaches an image or copied files, and leaves a text in the field", async () => {
    const page = await open();
    await at(page, "composer").focus();
    expect(await paste(page, { "text/plain": "words" })).toBe(true);
    await paste(page, {});
    await expect.poll(() => names(page)).toEqual(["Screenshot.png"]);
    await sample(page, (app) => void (app.files.clipboard = ["a.txt"]));
    expect(await paste(page, { "text/plain": "/a.txt", "text/uri-list": "file:///a.txt" })).toBe(false);
    await expect.poll(() => names(page)).toEqual(["Screenshot.png", "a.txt"]);
    await sample(page, (app) => void (app.files.clipboard = "https://example.org"));
    await paste(page, { "text/plain": "https://example.org", "text/uri-list": "https://example.org" });
    await expect.poll(() => at(page, "caption").inputValue()).toBe("https://example.org");
  });
});

describe("a text that is too long", () => {
  it("stays the draft until it has gone as a file", async () => {
    const page = await open();
    const long = "x".repeat(61_500);
    await at(page, "composer").fill(long);
    await at(page, "send-as-file").click();
    await at(page, "attach-cancel").click();
    expect(await at(page, "composer").inputValue()).toBe(long);
    await at(page, "send-as-file").click();
    await at(page, "caption").fill("The log");
    await page.keyboard.press("Enter");
    await closed(page);
    expect(await sample(page, (app) => app.files.attachedTexts.at(-1))).toBe(long);
    expect(await sends(page)).toMatchObject([{ caption: "The log" }]);
    expect(await at(page, "composer").inputValue()).toBe("");
  });

  itFull("to be pasted is offered as a file, with the draft as its caption", async () => {
    const page = await open();
    await at(page, "composer").fill("The log");
    await paste(page, { "text/plain": "x".repeat(200_000) });
    await at(page, "paste-as-file").click();
    expect(await at(page, "caption").inputValue()).toBe("The log");
    expect(await sample(page, (app) => app.files.attachedTexts[0]?.length)).toBe(200_000);
  });
});

describe("the tray", () => {
  it("sends a copied text to the chosen group as a message, and leaves the drafts alone", async () => {
    const page = await open();
    await at(page, "composer").fill("Unrelated");
    await sample(page, (app) => void (app.files.clipboard = "Copied words"));
    await tray("sendClipboard")(page);
    expect(await at(page, "attach-group").inputValue()).toBe("family");
    await at(page, "attach-group").selectOption("devices");
    await at(page, "attach-send").click();
    await closed(page);
    await at(page, "message-text").getByText("Copied words").waitFor();
    expect(await at(page, "composer").inputValue()).toBe("Unrelated");
  });

  itFull("replaces an open preview, and reports an empty clipboard", async () => {
    const page = await open();
    await attach(page);
    await sample(page, (app) => void (app.files.chosen = ["Other.pdf"]));
    await tray("sendFile")(page);
    await expect.poll(() => names(page)).toEqual(["Other.pdf"]);
    expect(await held(page)).toBe(1);
    await sample(page, (app) => void (app.files.clipboard = null));
    await tray("sendClipboard")(page);
    await page.locator('[data-code="clipboard-empty"]').waitFor();
  });
});
