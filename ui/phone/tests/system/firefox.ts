// The system's Firefox, driven through its Marionette protocol. Unlike WebDriver's view of a page,
// that also reaches the browser's own windows, in which it shows notifications.

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { vi } from "vitest";
import { PATIENCE_MS } from "../../../tests/browser";
import { startProgram, temporaryFolder } from "./servers";

const PREFERENCES = {
  "marionette.port": 0,
  "dom.push.testing.allowInsecureServerURL": true,
  "permissions.default.desktop-notification": 1,
  "alerts.useSystemBackend": false,
  "network.manage-offline-status": false,
  "network.dns.forceResolve": "127.0.0.1",
};

const POLL_MS = 250;
const ALERTS = '[...Services.wm.getEnumerator("alert:alert")].map((alert) => alert.document)';

export class Firefox {
  readonly #socket: Socket;
  readonly #packets: AsyncGenerator<unknown>;

  private constructor(port: number) {
    this.#socket = connect(port, "127.0.0.1");
    this.#packets = readPackets(this.#socket);
  }

  /** Starts a browser that uses the push server at `pushUrl` and allows notifications. */
  static async start(pushUrl: string): Promise<Firefox> {
    const profile = temporaryFolder();
    const preferences = Object.entries({ ...PREFERENCES, "dom.push.serverURL": pushUrl });
    const lines = preferences.map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});`);
    writeFileSync(join(profile, "user.js"), lines.join("\n"));
    const program = spawnSync("firefox-esr", ["--version"]).error ? "firefox" : "firefox-esr";
    const options = ["--headless", "--marionette", "--remote-allow-system-access", "--profile", profile];
    await startProgram(program, options, profile);
    const readPort = (): number => JSON.parse(readFileSync(join(profile, "MarionetteActivePort"), "utf8")) as number;
    const firefox = new Firefox(await vi.waitFor(readPort, PATIENCE_MS));
    // The first packet is a greeting.
    await firefox.#packets.next();
    await firefox.#call("WebDriver:NewSession", { acceptInsecureCerts: true });
    // Marionette turns push off when it starts.
    await firefox.#runInBrowser('Services.prefs.setBoolPref("dom.push.connection.enabled", true)');
    return firefox;
  }

  async visit(url: string): Promise<void> {
    await this.#call("WebDriver:Navigate", { url });
  }

  /** Waits until a button is enabled, and clicks it. */
  async click(testId: string): Promise<void> {
    const click = async (): Promise<unknown> =>
      this.#call("WebDriver:ElementClick", { id: await this.#find(`[data-testid=${testId}]:enabled`) });
    await this.#retry(click);
  }

  async waitFor(selector: string): Promise<void> {
    await this.#retry(() => this.#find(selector));
  }

  /** Closes the page, and leaves an empty tab. */
  async closePage(): Promise<void> {
    await this.#call("WebDriver:NewWindow", { type: "tab" });
    await this.#call("WebDriver:CloseWindow");
    await this.#switchToTab(0);
  }

  /** Returns the notifications that are on the screen. */
  notifications(): Promise<{ title: string; body: string }[]> {
    return this.#runInBrowser(`return ${ALERTS}.map((alert) => ({
      title: alert.getElementById("alertTitleLabel")?.value,
      body: alert.getElementById("alertTextLabel")?.textContent,
    }))`);
  }

  /** Clicks the notification, and switches to the tab that it opens. */
  async clickNotification(): Promise<void> {
    await this.#runInBrowser(`${ALERTS}[0].getElementById("alertTextLabel").click()`);
    await this.#retry(() => this.#switchToTab(1));
  }

  async #retry(step: () => Promise<unknown>): Promise<void> {
    await vi.waitFor(step, { timeout: PATIENCE_MS, interval: POLL_MS }).catch(async (cause: unknown) => {
      const text = await this.#call("WebDriver:ExecuteScript", { script: "return document.body.innerText", args: [] });
      throw new Error(`timed out while the page shows ${JSON.stringify(text)}`, { cause });
    });
  }

  async #switchToTab(index: number): Promise<void> {
    const handles = await this.#call<string[]>("WebDriver:GetWindowHandles");
    await this.#call("WebDriver:SwitchToWindow", { handle: handles[index] });
  }

  async #find(selector: string): Promise<unknown> {
    const query = { using: "css selector", value: selector };
    return Object.values((await this.#call<{ value: object }>("WebDriver:FindElement", query)).value)[0];
  }

  async #runInBrowser<Result>(script: string): Promise<Result> {
    await this.#call("Marionette:SetContext", { value: "chrome" });
    const { value } = await this.#call<{ value: Result }>("WebDriver:ExecuteScript", { script, args: [] });
    await this.#call("Marionette:SetContext", { value: "content" });
    return value;
  }

  /** Only one call runs at a time, so all have the same id. */
  async #call<Result>(command: string, parameters: object = {}): Promise<Result> {
    const json = JSON.stringify([0, 1, command, parameters]);
    this.#socket.write(`${Buffer.byteLength(json)}:${json}`);
    const [, , error, result] = (await this.#packets.next()).value as [1, 1, { message: string } | null, Result];
    if (error !== null) throw new Error(`${command}: ${error.message}`);
    return result;
  }
}

/** Each packet is its length in bytes, a colon and JSON. */
async function* readPackets(socket: AsyncIterable<Buffer>): AsyncGenerator<unknown> {
  let packet = Buffer.alloc(0);
  for await (const bytes of socket) {
    packet = Buffer.concat([packet, bytes]);
    const json = packet.subarray(packet.indexOf(":") + 1);
    if (json.length < Number.parseInt(packet.toString())) continue;
    packet = Buffer.alloc(0);
    yield JSON.parse(json.toString());
  }
  throw new Error("Firefox has exited");
}
