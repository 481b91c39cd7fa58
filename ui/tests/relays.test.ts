// A group with several relays, as a person meets it.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { sampleRelays } from "../src/samples/relays";
import { at, DEFAULT_SIZE, play, sample, useWindows } from "./fixture";
import { press } from "./scene";
import { inviteFromOutside } from "./scenes_access";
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
    expect(await textOf(page, "old-members")).toContain("Pixel 9 needs an update");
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

describe("a member's private addresses", () => {
  const unapproved = (page: Page) => sample(page, (app) => app.group("devices").relays?.relays.at(-1)?.unapproved);

  /** Opens the chat, and lets the time pass in which discovery could find the relay. */
  async function openWithOffer(): Promise<Page> {
    const page = await open("?scene=relays:founder-off");
    await at(page, "composer").waitFor();
    await page.clock.install();
    await play(page, "change", "devices", sampleRelays("approval"));
    await expect.poll(() => textOf(page, "connection")).toBe("Connected through Desktop");
    expect(await at(page, "approval-offer").count()).toBe(0);
    await page.clock.runFor(8_000);
    await at(page, "approval-offer").waitFor();
    return page;
  }

  it("are offered in the chat, and approved together", async () => {
    const page = await openWithOffer();
    await at(page, "review-addresses").click();
    const question = await textOf(page, "confirm");
    expect(question).toContain("192.168.178.40, ports 7700 and 7701");
    expect(question).toContain("[fd7a:115c:a1e0::7], ports 40112 and 40113");
    await at(page, "confirm-go").click();
    await at(page, "approval-offer").waitFor({ state: "detached" });
    expect(await unapproved(page)).toBeUndefined();
  });

  it("aren't approved if they were stated after the question was asked", async () => {
    const page = await open("?scene=relays:approval");
    await press("show-relay", "approve-relay")(page);
    await sample(page, (app) => {
      app.group("devices").relays?.relays.at(-1)?.unapproved?.push("trueseal://key-of-Attic@10.0.0.1");
      app.tell();
    });
    await at(page, "confirm-go").click();
    await at(page, "confirm").waitFor({ state: "detached" });
    expect(await unapproved(page)).toContain("trueseal://key-of-Attic@10.0.0.1");
  });

  itFull("can be declined, and approved later in the list", async () => {
    const page = await openWithOffer();
    await at(page, "decline-addresses").click();
    await at(page, "approval-offer").waitFor({ state: "detached" });
    await press("show-relay", "approve-relay", "confirm-go")(page);
    await expect.poll(() => unapproved(page)).toBeUndefined();
  });
});

describe("an outside name", () => {
  it("gives the invitation a second link", async () => {
    const page = await open("?scene=reach");
    await inviteFromOutside(page);
    expect(await at(page, "invitation-link").inputValue()).toContain("@home.example");
    await at(page, "outside-link").click();
    expect(await at(page, "invitation-link").inputValue()).not.toContain("@home.example");
  });
});

describe("the test of a group", () => {
  it("covers every relay, and warns of who would be cut off", async () => {
    const page = await open("?scene=relays:approval");
    await press("show-relay", "test-relay")(page);
    expect(await textOf(page, "outage-warning")).toBe("If Desktop goes off, Laptop and Attic will be cut off.");
    expect(await textOf(page, "group-diagnosis")).toContain("Reached by Laptop and Desktop, but not by Attic");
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
