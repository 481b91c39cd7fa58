// A text that is handed to anyone by a code, in both directions.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, sample, useWindows } from "./fixture";
import { come, crossAt, noted } from "./other_side";
import { press } from "./scene";
import { itFull } from "./tier";

const open = useWindows();

describe("a text for anyone", () => {
  const receiving = async (page: Page): Promise<void> => {
    await press("tab-receive-text")(page);
    await at(page, "text-code-input").pressSequentially("12-purple-sausages");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "receive-text").click();
    await at(page, "code-progress").waitFor();
  };

  it("that was typed stays, and its code too, while another one is received", async () => {
    const page = await open();
    await page.keyboard.press("Control+t");
    await at(page, "text-to-send").fill("not sent yet");
    await press("tab-receive-text", "tab-send-text")(page);
    expect(await at(page, "text-to-send").inputValue()).toBe("not sent yet");
    await at(page, "back").click();
    await at(page, "messages").waitFor();
    await page.keyboard.press("Control+t");
    expect(await at(page, "text-to-send").inputValue()).toBe("not sent yet");
    await at(page, "text-get-code").click();
    await at(page, "text-code").waitFor();
    await receiving(page);
    await come(page);
    await at(page, "received-text").waitFor();
    await at(page, "text-again").click();
    await at(page, "tab-send-text").click();
    expect(await at(page, "text-code").getAttribute("data-step")).toBe("waiting");
    // Taken back, it is there to be handed over once more.
    await at(page, "text-end").click();
    expect(await at(page, "text-to-send").inputValue()).toBe("not sent yet");
    await at(page, "text-get-code").click();
    await at(page, "text-code").waitFor();
    await sample(page, (app) => app.set({ codes: { ...app.view.codes, textGiven: { ...app.view.codes.textGiven!, step: "done" } } }));
    await at(page, "text-end").click();
    expect(await at(page, "text-to-send").inputValue()).toBe("");
  });

  itFull.each(["give-up-code", "tab-send-text"])("isn't acknowledged when it comes in the moment of %s", async (testid) => {
    const page = await open();
    await page.keyboard.press("Control+t");
    await receiving(page);
    await crossAt(page, "cancel_receiving");
    await page.clock.install();
    await at(page, testid).click();
    await expect.poll(() => noted(page)).toContain("cancel_receiving");
    await page.clock.runFor(200);
    expect(await noted(page)).not.toContain("text_shown");
    expect(await page.locator('[data-testid="received-text"]').count()).toBe(0);
  });

  it("is received as plain text, shown before it is acknowledged, and copied", async () => {
    const page = await open();
    await page.keyboard.press("Control+t");
    await receiving(page);
    await come(page);
    expect(await at(page, "received-text").innerText()).toContain("<b>ladder</b>");
    await expect.poll(() => sample(page, (app) => app.view.codes.textTaken?.step)).toBe("done");
    await at(page, "copy-received").click();
    await expect.poll(() => sample(page, (app) => app.copied.length)).toBe(1);
    await at(page, "text-again").click();
    expect(await at(page, "text-code-input").inputValue()).toBe("");
    await expect.poll(() => sample(page, (app) => app.view.codes.textTaken)).toBe(null);
  });

  itFull("that has arrived stays until it is put away, its page is left or the app is locked", async () => {
    const page = await open();
    const arrive = async (): Promise<void> => {
      await page.keyboard.press("Control+t");
      await receiving(page);
      await come(page);
      await at(page, "received-text").waitFor();
      await expect.poll(() => sample(page, (app) => app.view.codes.textTaken?.step)).toBe("done");
    };
    const isForgotten = async (): Promise<void> => {
      await expect.poll(() => sample(page, (app) => app.view.codes.textTaken)).toBe(null);
      await page.keyboard.press("Control+t");
      await at(page, "tab-receive-text").click();
      await at(page, "text-code-input").waitFor();
      expect(await at(page, "received-text").count()).toBe(0);
    };
    await arrive();
    await at(page, "tab-send-text").click();
    await at(page, "text-to-send").waitFor();
    await at(page, "tab-send-text").press("ArrowRight");
    expect(await at(page, "received-text").innerText()).toContain("ladder");
    await sample(page, (app) => app.set({ language: "de" }));
    await page.locator("html[lang=de]").waitFor();
    expect(await at(page, "received-text").innerText()).toContain("ladder");
    await at(page, "back").click();
    await at(page, "messages").waitFor();
    await isForgotten();
    await arrive();
    await sample(page, (app) => app.set({ screen: "keychain", keychain: { kind: "locked", mayChoosePassphrase: false } }));
    await at(page, "texts-page").waitFor({ state: "detached" });
    await sample(page, (app) => app.set({ screen: "ready", keychain: null }));
    await isForgotten();
  });
});
