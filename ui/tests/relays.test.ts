// A group with several relays, as a person meets it.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { at, DEFAULT_SIZE, play, sample, useWindows } from "./fixture";
import { press } from "./scene";
import { addPrivate, join, removeFounder } from "./scenes_relays";
import { itFull } from "./tier";

const TOKEN = "spa1_e06Qm75__kTEZaIgA31gjuNYl9Me-XLwf3SJLLD3PxM";

const open = useWindows();
const textOf = async (page: Page, testid: string) =>
  (await at(page, testid).last().innerText()).replace(/[\u2068\u2069]/g, "");
const standIn = (page: Page) => sample(page, (app) => app.group(app.view.groups.at(-1)?.id).relays?.standIn);

describe("standing in", () => {
  it.for(["on", "off"])("is chosen while joining, and applies once the words match: %s", async (choice) => {
    const page = await open("", DEFAULT_SIZE);
    await join(page);
    expect(await textOf(page, "join-stand-in")).toContain("Keep this group working when Desktop is off");
    expect(await page.locator(".place").evaluate((place) => place.scrollHeight - place.clientHeight)).toBe(0);
    if (choice === "off") await at(page, "join-stand-in").click();
    expect(await standIn(page)).toBeUndefined();
    await at(page, "words-same").click();
    await expect.poll(() => standIn(page)).toBe(choice);
  });

  itFull("doesn't stop the join if the relay can't start", async () => {
    const page = await open();
    await join(page);
    await play(page, "refuse", "set_stand_in", "relay-port-in-use", { port: 7700 });
    await at(page, "words-same").click();
    await page.locator('[data-code="relay-port-in-use"]').waitFor();
    await expect.poll(() => sample(page, (app) => app.group("joining").join?.confirmed)).toBe(true);
  });

  itFull("can be declined by an existing profile, and turned on later", async () => {
    const page = await open("?scene=relays:question");
    await at(page, "stand-in-no").click();
    await at(page, "stand-in-question").waitFor({ state: "detached" });
    expect(await standIn(page)).toBe("off");
    await press("show-relay", "stand-in-switch")(page);
    await expect.poll(() => standIn(page)).toBe("on");
  });

  itFull("spares the founder the warning that its relay is off", async () => {
    const page = await open("?scene=relays");
    await at(page, "composer").waitFor();
    await sample(page, (app) => {
      app.set({ relay: { ...app.view.relay, state: "off" } });
    });
    await play(page, "change", "devices", { relayIsHere: true });
    expect(await textOf(page, "relay-line")).toBe("Relay is off");
    expect(await at(page, "relay-off-banner").count()).toBe(0);
  });
});

describe("a server", () => {
  it("is added with its token and retired, and the chat says by whom", async () => {
    const page = await open("?scene=relays:founder-off");
    expect(await textOf(page, "connection")).toBe("Connected through this computer");
    await addPrivate(page);
    await at(page, "access-token").fill(TOKEN);
    await page.keyboard.press("Enter");
    await expect.poll(() => textOf(page, "connection")).toBe("Connected through private.example.org");
    expect(await textOf(page, "old-members")).toContain("Pixel 9 runs an older version");
    await press("retire-relay", "confirm-go")(page);
    await page.locator('[data-state="retired"]:focus').waitFor();
    await expect.poll(() => textOf(page, "relay-event")).toBe("This device retired the server private.example.org");
  });

  itFull("is approved after a question, and can then be preferred", async () => {
    const page = await open("?scene=relays");
    await press("show-relay", "approve-relay")(page);
    expect(await textOf(page, "confirm")).toContain("the relay at nas.example.net");
    await at(page, "confirm-go").click();
    await at(page, "approve-relay").waitFor({ state: "detached" });
    await press("prefer-relay")(page);
    await expect.poll(() => textOf(page, "connection")).toBe("Connected through nas.example.net");
  });
});

describe("removing the founder", () => {
  it("names who is stranded, and replaces the last relay with this computer's", async () => {
    const page = await open("?scene=relays:removal");
    await removeFounder(page);
    expect(await textOf(page, "stranded")).toContain("Pixel 9");
    await at(page, "remove-stand-in").click();
    await at(page, "no-relay-left").waitFor();
    await press("remove-stand-in", "confirm-go")(page);
    await expect.poll(() => textOf(page, "connection")).toBe("Connected through this computer");
  });

  itFull("starts no relay if its server is kept", async () => {
    const page = await open("?scene=relays:removal");
    await removeFounder(page);
    await press("keep-servers", "confirm-go")(page);
    await at(page, "confirm").waitFor({ state: "detached" });
    expect(await textOf(page, "connection")).toBe("Connected through relay.example.org");
    expect(await standIn(page)).toBe("off");
  });
});
