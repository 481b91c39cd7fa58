// Codes that are read out and typed, by mouse and by keyboard.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, sample, useWindows } from "./fixture";
import { come, crossAt, noted } from "./other_side";
import { addComputer, joinForm, press } from "./scene";
import { itFull } from "./tier";

const open = useWindows();
const focused = (page: Page): Promise<string | undefined> => page.evaluate(() => (document.activeElement as HTMLElement | null)?.dataset["testid"]);
/** The places at which codes are asked for from now on. */
const askedAt = async (page: Page): Promise<() => Promise<string[]>> => {
  await page.evaluate(() => {
    const { sampleApp: app } = globalThis as unknown as { sampleApp: { call: (command: string, args: { relay?: string }) => Promise<unknown>; asked: unknown[] } };
    const call = app.call.bind(app);
    app.asked = [];
    app.call = (command, args) => {
      if (command === "start_code") app.asked.push(args.relay);
      return call(command, args);
    };
  });
  return () => page.evaluate(() => (globalThis as unknown as { sampleApp: { asked: string[] } }).sampleApp.asked);
};

/** Ends the code that is shown, and asks for a new one. */
async function askAgain(page: Page): Promise<void> {
  await sample(page, (app) => {
    const { codes } = app.view;
    app.set({ codes: { ...codes, given: codes.given && { ...codes.given, step: "over", code: null, failure: { code: "code-wrong", args: {} } } } });
  });
  await at(page, "other-code").click();
}

describe("a code that is read out", () => {
  it("comes at once, says the relay, is spoken, and goes with its window", async () => {
    const page = await open();
    await addComputer(page);
    expect(await at(page, "spoken-code").innerText()).toBe("7-velvet-cottage-abbey");
    expect(await at(page, "spoken-relay").innerText()).toContain("192.168.178.24");
    await page.getByText(/The code is .7, velvet, cottage, abbey/).waitFor({ state: "attached" });
    await at(page, "back").click();
    await expect.poll(() => sample(page, (app) => app.view.codes.given)).toBeNull();
  });

  itFull("asks for the web address of a relay elsewhere that isn't reached", async () => {
    const page = await open();
    await sample(page, (app) => app.change("devices", { relayIsHere: false }));
    await sample(page, (app) => app.refuse("start_code", "code-relay-invalid"));
    await addComputer(page);
    await at(page, "web-address").waitFor();
    await at(page, "web-address").fill("https://relay.example.org");
    await sample(page, (app) => app.refuse("start_code", null));
    await at(page, "use-web-address").click();
    await at(page, "spoken-code").waitFor();
    // The next code is asked for there, too.
    const asked = await askedAt(page);
    await askAgain(page);
    await expect.poll(asked).toEqual(["https://relay.example.org"]);
    // Whoever is told the code may not reach it there: it can be changed as long as it is used.
    expect(await at(page, "web-address").inputValue()).toBe("https://relay.example.org");
  });

  itFull("asks without a web address again once it was cleared, and never at one that led to no code", async () => {
    const page = await open();
    await sample(page, (app) => app.change("devices", { relayIsHere: false }));
    await sample(page, (app) => app.refuse("start_code", "code-relay-invalid"));
    await addComputer(page);
    await at(page, "web-address").waitFor();
    const asked = await askedAt(page);
    await at(page, "web-address").fill("relay.example.orgg");
    await at(page, "use-web-address").click();
    await expect.poll(asked).toEqual(["relay.example.orgg"]);
    await sample(page, (app) => app.refuse("start_code", null));
    await at(page, "other-code").click();
    await expect.poll(asked).toEqual(["relay.example.orgg", null]);
    await at(page, "spoken-code").waitFor();
    await sample(page, (app) => app.refuse("start_code", "code-relay-invalid"));
    await askAgain(page);
    await at(page, "web-address").fill("relay.example.org");
    await sample(page, (app) => app.refuse("start_code", null));
    await at(page, "use-web-address").click();
    await at(page, "spoken-code").waitFor();
    // What was kept is given up by an empty field.
    await at(page, "web-address").fill("");
    await at(page, "use-web-address").click();
    await page.locator('[data-testid="use-web-address"]:enabled').waitFor();
    await askAgain(page);
    await expect.poll(asked).toEqual(["relay.example.orgg", null, null, "relay.example.org", null, null]);
  });
});

describe("a code that is typed", () => {
  const type = async (text: string): Promise<Page> => {
    const page = await open();
    await joinForm(page);
    await at(page, "invitation-input").pressSequentially(text);
    return page;
  };

  it("is completed by the arrow keys alone, and leads into the group", async () => {
    const page = await type("7 vel");
    await expect.poll(() => at(page, "code-word").allInnerTexts()).toEqual(["velvet"]);
    await page.keyboard.press("ArrowDown");
    expect(await focused(page)).toBe("code-word");
    await page.keyboard.press("Enter");
    expect(await at(page, "invitation-input").inputValue()).toBe("7 velvet ");
    expect(await focused(page)).toBe("invitation-input");
    await page.keyboard.type("cott abbey");
    await expect.poll(() => at(page, "code-understood").innerText()).toContain("7-velvet-cottage-abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "invitation-input").press("Enter");
    await at(page, "code-progress").waitFor();
    await come(page);
    await at(page, "words-same").waitFor();
  });

  itFull("leads into the first group, too, whose arrival changes the whole screen", async () => {
    const page = await open("?scene=first");
    await press("join-with-code")(page);
    await at(page, "invitation-input").pressSequentially("7 velvet cottage abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "connect").click();
    await at(page, "code-progress").waitFor();
    await come(page);
    await at(page, "words-same").waitFor();
  });

  itFull("goes back from its words to where one types", async () => {
    const page = await type("7 ve");
    await at(page, "code-words").waitFor();
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowRight");
    expect(await focused(page)).toBe("code-word");
    await page.keyboard.press("Escape");
    expect(await focused(page)).toBe("invitation-input");
  });

  itFull("says which word can't be one, and what it may be, before anything is tried", async () => {
    const page = await type("7 qqqq cottage");
    expect(await at(page, "error").innerText()).toMatch(/Word 1[^]*velvet[^]*hasn’t been tried/);
    expect(await at(page, "connect").isDisabled()).toBe(true);
  });

  itFull("can be given up, and keeps the relay for the next try", async () => {
    const page = await type("7 velvet cottage abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "connect").click();
    await at(page, "give-up-code").click();
    await page.locator('[data-testid="connect"]:enabled').waitFor();
    expect(await at(page, "error").count()).toBe(0);
    expect(await at(page, "code-relay").inputValue()).toBe("192.168.178.24");
    expect(await at(page, "connect").isEnabled()).toBe(true);
  });

  itFull.each(["give-up-code", "back"])("leads nowhere when the invitation comes in the moment of %s", async (testid) => {
    const page = await type("7 velvet cottage abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "connect").click();
    await at(page, "code-progress").waitFor();
    await crossAt(page, "cancel_taking");
    await page.clock.install();
    await at(page, testid).click();
    await page.locator(testid === "back" ? '[data-testid="start-group"]' : '[data-testid="connect"]:enabled').waitFor();
    await expect.poll(() => noted(page)).toContain("cancel_taking");
    // What would be done with the invitation is done right after it has come.
    await page.clock.runFor(200);
    expect(await noted(page)).not.toContain("join_group");
    expect(await page.locator('[data-testid="words-same"]').count()).toBe(0);
    if (testid === "back") return;
    expect(await at(page, "error").count()).toBe(0);
    expect(await at(page, "invitation-input").inputValue()).toBe("7 velvet cottage abbey");
    await page.locator('[data-testid="connect"]:enabled').waitFor();
  });

  itFull("to another relay than was named shows that one first", async () => {
    const page = await type("7 velvet cottage abbey");
    await at(page, "code-relay").fill("elsewhere");
    await at(page, "connect").click();
    await at(page, "code-progress").waitFor();
    await come(page);
    await at(page, "preview-relay").waitFor();
    expect(await page.locator('[data-testid="words-same"]').count()).toBe(0);
  });

  itFull("leaves its invitation to try again where the join behind it fails", async () => {
    const page = await type("7 velvet cottage abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await sample(page, (app) => app.refuse("join_group", "keychain-unusable"));
    await at(page, "connect").click();
    await at(page, "code-progress").waitFor();
    await come(page);
    expect(await at(page, "error").getAttribute("data-code")).toBe("keychain-unusable");
    expect(await at(page, "invitation-input").inputValue()).toContain("tsp1_");
    await at(page, "preview-relay").waitFor();
    await sample(page, (app) => app.refuse("join_group", null));
    await at(page, "connect").click();
    await at(page, "words-same").waitFor();
  });

  itFull("says why the invitation that it led to is none, and doesn't follow it", async () => {
    const page = await type("7 velvet cottage abbey");
    await at(page, "code-relay").fill("192.168.178.24");
    await at(page, "connect").click();
    await at(page, "code-progress").waitFor();
    await sample(page, (app) => app.refuse("read_invitation", "invitation-is-own"));
    await come(page);
    await page.locator('[data-code="invitation-is-own"]').waitFor();
    expect(await page.locator('[data-testid="words-same"]').count()).toBe(0);
    expect(await at(page, "connect").isDisabled()).toBe(true);
  });

  itFull("is good at a relay that this device knows without typing it", async () => {
    const page = await open("?scene=codes:relays");
    await joinForm(page);
    await at(page, "invitation-input").pressSequentially("7 velvet cottage abbey");
    expect(await at(page, "code-relay-known").first().isChecked()).toBe(true);
    // The last key is read before the button is there for it.
    await page.locator('[data-testid="connect"]:enabled').waitFor();
    await at(page, "code-relay-other").check();
    expect(await at(page, "connect").isDisabled()).toBe(true);
  });
});

describe("a code that a restart cut off", () => {
  it("is said once, and put away", async () => {
    const page = await open("?scene=codes:lost");
    expect(await at(page, "lost-code").innerText()).toContain("no longer valid");
    await at(page, "dismiss-lost-code").click();
    await at(page, "lost-code").waitFor({ state: "detached" });
  });
});
