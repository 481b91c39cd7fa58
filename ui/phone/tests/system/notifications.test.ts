// Notifications from a real daemon to a phone whose page is closed.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { itFull } from "../../../tests/tier";
import { Daemon, DEVICE_NAME, GROUP_NAME } from "../daemon";
import { openChromium, pair } from "./chromium";
import { ChromiumPush, deliver } from "./chromium_push";
import { Firefox } from "./firefox";
import { PushServer } from "./push_server";
import { startFrontEnd, startProgram, startRecorder, temporaryFolder } from "./servers";

const TEXT = "The key is under the watering can";
/** By default, a notification names the group and the sender, and has no text. */
const NOTIFICATION = { title: GROUP_NAME, body: `A message from \u2068${DEVICE_NAME}\u2069` };
const NOTIFICATIONS_ON = "[data-testid=notifications][data-state=on]";

async function startServers(): Promise<{ daemon: Daemon; push: PushServer; url: string }> {
  const [daemon, push] = [await Daemon.start(), await PushServer.start()];
  const { url } = await startFrontEnd(daemon.port);
  await daemon.run("phone", "address", url);
  await daemon.run("phone", "push-hosts", new URL(push.origin).host);
  return { daemon, push, url };
}

itFull("Firefox subscribes, notifies after a restart of the daemon, and a click opens the group", async () => {
  const { daemon, push } = await startServers();
  // A single group would open by itself.
  await daemon.call("start_group", { deviceName: DEVICE_NAME, relay: { kind: "thisComputer" } });
  const firefox = await Firefox.start(push.socketUrl);
  await daemon.pair(async (link) => {
    await firefox.visit(link);
    await firefox.click("same");
  });
  await expect.poll(() => push.hasFirefox).toBe(true);
  await firefox.click("this-phone");
  await firefox.click("notifications-on");
  await firefox.waitFor(NOTIFICATIONS_ON);
  await firefox.closePage();
  await daemon.restart();

  await daemon.send(TEXT);
  await expect.poll(() => push.pushes).toMatchObject([{ status: 201 }]);
  await expect.poll(() => firefox.notifications()).toEqual([NOTIFICATION]);
  await firefox.clickNotification();
  await firefox.waitFor("[data-testid=message-text]");
});

it("Chromium shows the payload that the daemon pushes", async () => {
  const { daemon, push, url } = await startServers();
  const [page, subscription] = [await openChromium(), new ChromiumPush()];
  await subscription.install(page.context(), push);
  await pair(daemon, page);
  await page.getByTestId("conversation").waitFor();
  for (const button of ["back", "this-phone", "notifications-on"]) await page.getByTestId(button).click();
  await page.waitForSelector(NOTIFICATIONS_ON);
  const blank = await page.context().newPage();
  await page.close();
  await daemon.settle();

  await daemon.send(TEXT);
  await expect.poll(() => push.pushes).toMatchObject([{ status: 201 }]);
  const [payload = ""] = push.pushes.map(({ body }) => subscription.decrypt(body));
  expect(JSON.parse(payload)).toEqual({
    web_push: 8030,
    notification: { ...NOTIFICATION, navigate: `${url}/p#group=${daemon.group}`, tag: daemon.group, lang: "en" },
  });
  expect(await deliver(blank, url, payload)).toEqual(NOTIFICATION);
});

itFull("ntfy gets a wake-up without a name or text for a phone on plain HTTP", async () => {
  const folder = temporaryFolder();
  const socket = join(folder, "ntfy.sock");
  await startProgram("ntfy", ["serve", "--listen-http", "", "--listen-unix", socket], folder);
  const { port, recording } = await startRecorder(socket);
  const topic = `http://127.0.0.1:${port}/wake-up`;
  const readTopic = (): Promise<Response> => fetch(`${topic}/json?poll=1`);
  await expect.poll(async () => (await readTopic()).ok).toBe(true);
  const [daemon, page] = [await Daemon.start(), await openChromium()];
  const phone = await pair(daemon, page);
  await page.getByTestId("conversation").waitFor();
  await daemon.run("phone", "notify", phone, "--ntfy", topic);
  await page.close();

  await daemon.send(TEXT);
  // Polling ntfy itself would exceed its rate limit.
  await expect.poll(() => recording().toString()).toContain('"event":"message"');
  const wakeUp: unknown = await (await readTopic()).json();
  expect(wakeUp).toMatchObject({ message: "New message", click: `http://127.0.0.1:${daemon.port}/p` });
  const secrets = [TEXT, DEVICE_NAME, GROUP_NAME, daemon.group, phone];
  expect(secrets.filter((secret) => recording().includes(secret))).toEqual([]);
});

itFull("ntfy's daily limit is named on the command line and on the page", async () => {
  const folder = temporaryFolder();
  const [socket, config] = [join(folder, "ntfy.sock"), join(folder, "server.yml")];
  writeFileSync(config, "visitor-message-daily-limit: 1\n");
  await startProgram("ntfy", ["serve", "--config", config, "--listen-http", "", "--listen-unix", socket], folder);
  const server = `http://127.0.0.1:${(await startRecorder(socket)).port}`;
  await expect.poll(async () => (await fetch(`${server}/v1/health`)).ok).toBe(true);
  const [daemon, page] = [await Daemon.start(), await openChromium()];
  const phone = await pair(daemon, page);
  await page.getByTestId("conversation").waitFor();
  await daemon.run("phone", "notify", phone, "--ntfy", `${server}/wake-up`, "--test");

  const answer = /429 \(42908: limit reached: daily message quota/;
  await expect(daemon.run("phone", "notify", phone, "--test")).rejects.toThrow(answer);
  expect(await daemon.run("phone", "list")).toMatch(answer);
  for (const button of ["back", "this-phone"]) await page.getByTestId(button).click();
  await expect.poll(() => page.getByTestId("notifications-note").innerText()).toMatch(answer);
});
