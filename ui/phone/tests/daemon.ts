// A real `sealpost daemon` with one group on its own relay, for tests of the page.

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { onTestFinished, vi } from "vitest";
import type { AppView, MessagePage, OpenedGroup, PhonesView } from "../../src/bindings";
import { PATIENCE_MS } from "../../tests/browser";
import { built } from "./relay";

export const DEVICE_NAME = "Attic server";
export const GROUP_NAME = "Allotment";

const CERTIFICATE = realpathSync(new URL("../../../relay/tests/certificate/cert.pem", import.meta.url));

/** The dynamic linker replaces `$LIB` by the system's library folder. */
const LIBFAKETIME = "/usr/$LIB/faketime/libfaketime.so.1";

/** Timers that are due within this time are waited out. It equals `QUIET` in testkit/src/settle.rs. */
const QUIET_MS = 2500;
/** Keeps a timer that stays due from stopping the time. */
const DELAY_MS_MIN = 100;

interface Settled {
  steps: number;
  nextTimerMs: number | null;
}

export class Daemon {
  /** A temporary folder, which also holds the profile. */
  readonly folder = mkdtempSync(join(tmpdir(), "sealpost-daemon-"));
  group = "";
  /** The loopback port on which it serves phones. */
  port = 0;
  readonly #data = join(this.folder, "data");
  #socket = "";
  #stop = (): Promise<unknown> => Promise.resolve();
  readonly #env: NodeJS.ProcessEnv = {
    PATH: process.env["PATH"],
    HOME: this.folder,
    SEALPOST_DATA_DIR: this.#data,
    SEALPOST_DISCOVERY: "off",
    SSL_CERT_FILE: CERTIFICATE,
  };

  private constructor(host: string) {
    this.#env["SEALPOST_RELAY_HOST"] = host;
    onTestFinished(() => this.#stop().then(() => rmSync(this.folder, { recursive: true })));
  }

  /** Starts a daemon that ends with the current test. Its pairing codes name `host`. */
  static async start(host = "127.0.0.1"): Promise<Daemon> {
    const daemon = new Daemon(host);
    await daemon.run("init", "--name", DEVICE_NAME, "--key-store", "file");
    await daemon.restart();
    const relay = { kind: "thisComputer" };
    daemon.group = (await daemon.call<OpenedGroup>("start_group", { deviceName: DEVICE_NAME, relay })).group;
    await daemon.call("rename_group", { group: daemon.group, name: GROUP_NAME });
    await daemon.call("set_phones_on", { on: true });
    daemon.port = await daemon.#until(({ door, port }) => door === "open" && port);
    return daemon;
  }

  /** Starts a daemon on a copy of what `keep` wrote to `folder`, with its clock set back to `atMs`. */
  static async startKept(folder: string, atMs: number): Promise<Daemon> {
    const daemon = new Daemon("127.0.0.1");
    cpSync(folder, daemon.#data, { recursive: true });
    // Git doesn't keep permissions, and a key file that others may read is refused.
    for (const entry of readdirSync(daemon.#data, { recursive: true, withFileTypes: true })) {
      chmodSync(join(entry.parentPath, entry.name), entry.isDirectory() ? 0o700 : 0o600);
    }
    const seconds = Math.ceil((atMs - Date.now()) / 1000);
    Object.assign(daemon.#env, {
      LD_PRELOAD: LIBFAKETIME,
      FAKETIME: seconds < 0 ? `${seconds}` : `+${seconds}`,
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
    });
    await daemon.restart();
    [daemon.group = ""] = await daemon.call<string[]>("list_groups");
    daemon.port = await daemon.#until(({ door, port }) => door === "open" && port);
    return daemon;
  }

  /** Stops the daemon, and copies its data to a new folder. */
  async keep(folder: string): Promise<void> {
    await this.#stop();
    const filter = (path: string): boolean => !/(lock|\.sock)$/.test(path);
    cpSync(this.#data, folder, { recursive: true, force: false, errorOnExist: true, filter });
  }

  /** Stops the daemon, and starts it again. */
  async restart(): Promise<void> {
    await this.#stop();
    const program = built("sealpost");
    const child = spawn(program, ["--json", "daemon"], { env: this.#env, stdio: ["ignore", "pipe", "inherit"] });
    const exited = once(child, "exit");
    this.#stop = () => (child.kill(), exited);
    this.#socket = realpathSync((await firstLine<{ socket: string }>(child.stdout)).socket);
    child.stdout.resume();
  }

  /** Runs a command on the daemon's profile, and returns its output. */
  async run(...command: string[]): Promise<string> {
    return (await promisify(execFile)(built("sealpost"), command, { env: this.#env })).stdout;
  }

  /** Calls a method of the local API. */
  async call<Result>(method: string, params: object = {}): Promise<Result> {
    const socket = connect(this.#socket).end(`${JSON.stringify({ jsonrpc: "2.0", id: 1, method, params })}\n`);
    const { result, error } = await firstLine<{ result: Result; error?: unknown }>(socket);
    socket.destroy();
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result;
  }

  /**
   * Waits until the daemon has handled all that has reached it and can do nothing more. What a page has yet to send,
   * and the grace period before a push, need a wait of their own.
   */
  async settle(): Promise<void> {
    let [lastSteps, leftMs] = [-1, QUIET_MS];
    for (;;) {
      const { steps, nextTimerMs } = await this.call<Settled>("settle");
      if (steps !== lastSteps) [lastSteps, leftMs] = [steps, QUIET_MS];
      const delayMs = Math.max(nextTimerMs ?? Infinity, DELAY_MS_MIN);
      if (delayMs > leftMs) return;
      await sleep(delayMs);
      leftMs -= delayMs;
    }
  }

  /** Pairs a phone and returns its id. `scan` has to open the link and confirm the digits. */
  async pair(scan: (link: string) => Promise<void>): Promise<string> {
    await this.call("start_phone_pairing");
    await scan(await this.#until(({ pairing }) => pairing?.link));
    await this.#until(({ pairing }) => pairing?.digits);
    await this.call("confirm_phone");
    return this.#until(({ pairing, phones }) => pairing === null && phones.at(-1)?.id);
  }

  async send(text: string): Promise<void> {
    await this.call("send_message", { group: this.group, text });
  }

  async messages(): Promise<MessagePage["messages"]> {
    return (await this.call<MessagePage>("messages", { group: this.group, limit: 100 })).messages;
  }

  #until<Found>(find: (phones: PhonesView) => Found | false | null | undefined): Promise<Found> {
    const look = async (): Promise<Found> => {
      const { phones } = await this.call<AppView>("state");
      const found = find(phones);
      if (!found) throw new Error(`timed out with ${JSON.stringify(phones)}`);
      return found;
    };
    return vi.waitFor(look, PATIENCE_MS);
  }
}

async function firstLine<Value>(input: Readable): Promise<Value> {
  for await (const line of createInterface({ input })) return JSON.parse(line) as Value;
  throw new Error("the daemon didn't answer");
}
