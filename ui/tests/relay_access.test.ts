// Private relays and what a relay rejects, as a person meets them.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, play, sample, stopClock, useWindows } from "./fixture";
import { press } from "./scene";
import { finding, fullInbox, PRIVATE_RELAY, showUsers, waitForRemoval } from "./scenes_access";

const TOKEN = "spa1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxM";

const open = useWindows();
const focused = (page: Page, testid: string) => page.locator(`[data-testid="${testid}"]:focus`).waitFor();
const textOf = async (page: Page, testid: string) =>
  (await at(page, testid).last().innerText()).replace(/[\u2068\u2069]/g, "");

describe("an access token", () => {
  it("is asked for once a relay needs it, and isn't kept for another relay", async () => {
    const page = await open("?scene=first");
    await at(page, "relay-elsewhere").click();
    await at(page, "relay-address").fill(PRIVATE_RELAY);
    expect(await at(page, "access-token").count()).toBe(0);
    await page.keyboard.press("Enter");
    await focused(page, "access-token");
    expect(await textOf(page, "access-token-hint")).toContain("This relay is private");
    expect(await at(page, "error").count()).toBe(0);

    await page.keyboard.insertText(TOKEN);
    await at(page, "relay-address").fill(`${PRIVATE_RELAY}?push=7701`);
    expect(await at(page, "access-token").inputValue()).toBe(TOKEN);
    await at(page, "relay-address").fill("");
    await at(page, "relay-address").fill("trueseal://91c002aa@private.example.net:7700");
    await at(page, "have-token").click();
    await focused(page, "access-token");
    expect(await at(page, "access-token").inputValue()).toBe("");
    await page.keyboard.insertText(TOKEN);
    await page.keyboard.press("Enter");
    await at(page, "tab-computer").waitFor();
  });

  it("is replaced from the banner of a group whose token was revoked", async () => {
    const page = await open("?scene=rejected:tokenUnknown");
    await at(page, "fix-access").click();
    await focused(page, "access-token");
    await page.keyboard.insertText("spa1_old");
    await page.keyboard.press("Enter");
    await page.locator('[data-code="access-token-unknown"]').waitFor();
    await at(page, "access-token").fill(TOKEN);
    await page.keyboard.press("Enter");
    await at(page, "token-dialog").waitFor({ state: "detached" });
    expect(await at(page, "access-rejected").count()).toBe(0);
  });
});

describe("the relay on this computer", () => {
  it("allows and revokes a group by keyboard, and keeps the token through a stray click", async () => {
    const page = await open();
    await showUsers(page);
    await at(page, "allow-group").press("Enter");
    await focused(page, "allow-name");
    await page.keyboard.insertText("Book club");
    await page.keyboard.press("Enter");
    await focused(page, "copy-token");
    await page.keyboard.press("Enter");
    await expect.poll(() => sample(page, (app) => app.copied)).toEqual([TOKEN]);
    await page.mouse.click(2, 2);
    await at(page, "allow-done").press("Enter");
    await page.getByRole("button", { name: /^Revoke: .Book club/ }).press("Enter");
    await at(page, "confirm-go").press("Enter");
    await focused(page, "allow-group");
    await expect.poll(() => at(page, "allowed-group").count()).toBe(2);
    await at(page, "panel-back").press("Enter");
    await focused(page, "show-relay-users");
  });

  it.for([true, false])("becomes private, keeping recent devices: %s", async (keep) => {
    const page = await open("?scene=relay-open");
    await press("show-relay", "make-private")(page);
    await at(page, "keep-devices").setChecked(keep);
    await at(page, "confirm-private").click();
    await focused(page, "show-relay-users");
    expect(await at(page, "relay-is-open").count()).toBe(0);
    await page.keyboard.press("Enter");
    await at(page, "allow-group").waitFor();
    expect(await at(page, "allowed-group").count()).toBe(keep ? 1 : 0);
  });
});

describe("what a relay rejects", () => {
  it("is named on the message, with advice in its details", async () => {
    const page = await open();
    await fullInbox(page);
    expect(await textOf(page, "delivery-state")).toBe("On relay for 1 of 2 · Desktop’s inbox on the relay is full");
    await at(page, "delivery-state").last().click();
    expect(await textOf(page, "message-detail")).toContain("once that device comes online");
  });

  it("is listed beside the members only when a change keeps waiting", async () => {
    const page = await open();
    await page.clock.install();
    await press("show-members")(page);
    await stopClock(page);
    for (let change = 0; change < 2; change += 1) {
      await waitForRemoval(page);
      await page.clock.runFor(900);
      expect(await at(page, "pending-change").count()).toBe(0);
      await play(page, "change", "devices", { waiting: [] });
    }
    await waitForRemoval(page);
    await page.clock.runFor(1_000);
    const text = await textOf(page, "pending-change");
    expect(text).toContain("Desktop’s inbox on the relay is full");
    expect(text).toContain("Tablet (no longer a member)");
    expect(text).not.toContain("Pixel");
  });

  it("is the verdict of a test, in place of a failed step's guess", async () => {
    const page = await open();
    await finding({ obstacle: { rejection: "notRegistered", name: null } }, "own")(page);
    expect(await textOf(page, "test-verdict")).toMatch(/^This device isn’t registered.*access token/s);
    expect(await at(page, "test-cause").count()).toBe(0);
  });

  it("keeps a test from reporting that all is well", async () => {
    const page = await open();
    await finding({ fullInboxes: 2 })(page);
    expect(await textOf(page, "test-verdict")).toBe("The relay is working, but 2 inboxes on it are full.");
  });
});
