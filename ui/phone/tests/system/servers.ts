// Servers and programs that end with the current test.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { TlsProxy } from "../tls_proxy";

/** Listens on a free loopback port, and returns it. */
export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Adds TLS to a port, with the certificate that daemons and browsers trust. */
export async function startFrontEnd(port: number): Promise<{ proxy: TlsProxy; url: string }> {
  const proxy = new TlsProxy(port);
  await proxy.start();
  onTestFinished(() => proxy.stop());
  return { proxy, url: `https://127.0.0.1:${proxy.port}` };
}

/** Forwards connections to a port or a socket file. `recording` returns each direction of each in one piece. */
export async function startRecorder(target: number | string): Promise<{ port: number; recording: () => Buffer }> {
  const streams: Buffer[][] = [];
  const server = createServer((client) => {
    const upstream = typeof target === "number" ? connect(target, "127.0.0.1") : connect(target);
    for (const socket of [client, upstream]) {
      const stream: Buffer[] = [];
      streams.push(stream);
      socket.on("data", (bytes: Buffer) => stream.push(bytes));
    }
    client.on("error", () => upstream.destroy());
    upstream.on("error", () => client.destroy());
    client.pipe(upstream).pipe(client);
  });
  return { port: await listen(server), recording: () => Buffer.concat(streams.flat()) };
}

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "sealpost-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 10 }));
  return folder;
}

/** Starts a program that `scripts/setup full` installs, without the user's settings and desktop. */
export async function startProgram(name: string, options: string[], home: string): Promise<void> {
  const child = spawn(name, options, { env: { PATH: process.env["PATH"], HOME: home }, stdio: "ignore" });
  await once(child, "spawn").catch((cause: unknown) => {
    throw new Error(`${name} can't be started: run scripts/setup full, and add .tools/bin to the PATH`, { cause });
  });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
}
