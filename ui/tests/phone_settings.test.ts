// The HTTPS address for phones, their notifications, and the list of push services.

import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import type { PhoneSettingsView } from "../src/bindings";
import { at, hold, play, sample, settled, useWindows } from "./fixture";
import { press } from "./scene";
import { itFull } from "./tier";

const open = useWindows();

async function openPhones(scene: string): Promise<Page> {
  const page = await open(`?scene=phones:${scene}`);
  await press("phones-open")(page);
  return page;
}

function stored(page: Page): Promise<PhoneSettingsView | undefined> {
  return sample(page, (app) => app.view.phoneSettings);
}

describe("the HTTPS address", () => {
  it("is saved beside its port, and becomes the code's route", async () => {
    const page = await openPhones("list");
    await page.getByText(/forward this address to port .?24817/).waitFor();
    await at(page, "phones-https").fill(" home.example.org ");
    await page.keyboard.press("Enter");
    await expect.poll(() => at(page, "phones-https").inputValue()).toBe("https://home.example.org");
    await press("pair-phone")(page);
    expect(await at(page, "phone-route-server").innerText()).toContain("your HTTPS address");
    expect(await at(page, "phone-network").innerText()).toMatch(/Whoever controls .?home\.example\.org/);
    expect(await at(page, "phone-https-adds").count()).toBe(0);
    await press("phone-route-address")(page);
    expect(await at(page, "phone-https-adds").innerText()).toContain("notifications");
  });

  itFull("keeps its draft through an error and an update of the state", async () => {
    const page = await openPhones("list");
    await play(page, "refuse", "set_phone_address", "internal");
    await at(page, "phones-https").fill("http://typo");
    await press("phones-https-save")(page);
    await page.locator('form [data-code="internal"]').waitFor();
    await play(page, "set", { phoneSettings: { httpsAddress: null, pushHosts: [], notifications: [] } });
    await settled(page);
    expect(await at(page, "phones-https").inputValue()).toBe("http://typo");
  });

  itFull("changes only after a warning while phones use it", async () => {
    const page = await openPhones("https");
    await press("phones-https-reset")(page);
    expect(await at(page, "confirm").innerText()).toMatch(/2.? phones use the current address/);
    await press("confirm-cancel")(page);
    expect((await stored(page))?.httpsAddress).toBe("https://home.example.org");
    await at(page, "phones-https").fill("https://new.example.org");
    await press("phones-https-save", "confirm-go")(page);
    await expect.poll(() => stored(page)).toMatchObject({ httpsAddress: "https://new.example.org" });
  });

  itFull("needs this computer's relay, which a server doesn't", async () => {
    const page = await openPhones("https");
    const { phones, relay } = await sample(page, (app) => app.view);
    for (const [server, warnings] of [
      ["home.example.org", 1],
      ["relay.example.org", 0],
    ] as const) {
      const moved = phones.phones.map((phone) => ({ ...phone, server }));
      await play(page, "set", { relay: { ...relay, state: "off" }, phones: { ...phones, phones: moved } });
      await expect.poll(() => at(page, "phones-need-relay").count()).toBe(warnings);
    }
  });

  itFull("is said to be waited for while its certificate may be on its way", async () => {
    const page = await openPhones("https");
    const release = await hold(page, "start_phone_pairing");
    await press("pair-phone")(page);
    await sample(page, (app) => app.set({ phones: { ...app.view.phones, waitsForCertificate: true } }));
    await page.getByText("certificate may be on its way").waitFor();
    await sample(page, (app) => app.set({ phones: { ...app.view.phones, waitsForCertificate: false } }));
    await release();
    await at(page, "phone-route-address").waitFor();
    expect(await page.getByText("certificate may be on its way").count()).toBe(0);
  });

  itFull("can be corrected or skipped after a failed check", async () => {
    const page = await openPhones("https");
    await play(page, "refuse", "start_phone_pairing", "phone-server-unknown");
    await press("pair-phone", "edit-https", "pair-phone")(page);
    await at(page, "error").waitFor();
    await play(page, "refuse", "start_phone_pairing", null);
    await press("pair-without-https")(page);
    expect(await at(page, "phone-route-address").locator("input").isChecked()).toBe(true);
  });
});

describe("notifications", () => {
  it("go to a random ntfy topic once it is saved, and can be tested", async () => {
    const page = await openPhones("joining");
    await press("phone-notify", "phone-ntfy-suggest")(page);
    const first = await at(page, "phone-ntfy").inputValue();
    await press("phone-ntfy-suggest")(page);
    const ntfy = await at(page, "phone-ntfy").inputValue();
    expect(ntfy).not.toBe(first);
    expect(await at(page, "phone-notify-test").count()).toBe(0);
    await press("phone-ntfy-save", "phone-notify-test")(page);
    await expect.poll(() => at(page, "phone-notify-result").innerText()).toContain("accepted");
    expect((await stored(page))?.notifications).toMatchObject([{ phone: "moto", ntfy }]);

    await play(page, "refuse", "test_phone_notification", "internal");
    await press("phone-notify-test")(page);
    await at(page, "error").waitFor();
    expect(await at(page, "phone-notify-result").innerText()).toBe("");
    await press("phone-ntfy-reset")(page);
    await expect.poll(() => at(page, "phone-notify").innerText()).toBe("Notifications are off");
    expect(await at(page, "error").count()).toBe(0);
  });

  it("show a service's answer as text", async () => {
    const page = await openPhones("joining");
    const notifications = [
      { phone: "moto", push: true, ntfy: null, trouble: "refused", pushAnswer: "403 (<b>No</b>)" },
    ];
    await press("phone-notify")(page);
    await play(page, "set", { phoneSettings: { httpsAddress: null, pushHosts: [], notifications } });
    expect(await at(page, "phone-notify-answer").innerText()).toContain("403 (<b>No</b>)");
  });

  itFull("use the listed push services, none for an empty list, or the defaults", async () => {
    const page = await openPhones("https");
    const defaults = await stored(page);
    await press("push-services")(page);
    for (const pushHosts of [["push.example.org:8443", "*.example.net"], []]) {
      await at(page, "push-hosts").fill(pushHosts.join(" \n\n"));
      await press("push-hosts-save")(page);
      await expect.poll(() => stored(page)).toMatchObject({ pushHosts });
    }
    await press("push-hosts-reset")(page);
    await expect.poll(() => stored(page)).toEqual(defaults);
  });
});
