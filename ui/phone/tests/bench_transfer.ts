// Sends a file from the page to a daemon and back, beside the baseline page, and fails on a
// missed goal. Where the network is the limit, a plain HTTP upload and download run too.
//
// `make bench NAME=phone` runs it on a loopback that is limited to 300 Mbit/s. ROUNDS overrides each
// case's number of rounds.

import { randomBytes } from "node:crypto";
import { createReadStream, createWriteStream, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { expect, it } from "vitest";
import { Daemon } from "./daemon";
import { baselinePage } from "./baseline";
import { HOST } from "./page";
import { listen, temporaryFolder } from "./system/servers";
import { openChromium } from "./transfer_bench/chromium";
import { click, longestPause, reach, type Tab } from "./transfer_bench/tab";
import { openWebKit } from "./transfer_bench/webkit";

const TIMEOUT_MS = 900_000;
/** The longest that the current page may hold its main thread. */
const PAUSE_MS_MAX = 500;
/** scripts/bench adds it to the loopback, because WebKit can't be told to resolve a name. */
const INSECURE_ADDRESS = "192.0.2.1";
/** V8's interpreter for JavaScript. It has none for WebAssembly, which gets the baseline compiler. */
const INTERPRETED = "--no-sparkplug --no-maglev --no-turbofan --liftoff-only";

interface Case {
  name: string;
  open(): Promise<Tab>;
  /** Browsers treat a loopback address like HTTPS, and any other as insecure. */
  host: string;
  megabytes: number;
  rounds: number;
  /** How many times as fast as the baseline each direction has to be. */
  goal?: number;
  hasPlainPeer?: true;
}

const COMPILED = { open: openChromium, megabytes: 100, rounds: 3, hasPlainPeer: true } as const;
const CASES: Case[] = [
  { name: "Chromium, HTTP", ...COMPILED, host: HOST, goal: 1.3 },
  { name: "Chromium, secure context", ...COMPILED, host: "127.0.0.1", rounds: 1 },
  { name: "WebKit, no JIT", open: openWebKit, host: INSECURE_ADDRESS, megabytes: 20, rounds: 1, goal: 4 },
  {
    name: "Chromium, interpreted",
    open: () => openChromium(INTERPRETED),
    host: HOST,
    megabytes: 8,
    rounds: 1,
    goal: 4,
  },
  { name: "Chromium, no WebAssembly", open: () => openChromium("--jitless"), host: HOST, megabytes: 3, rounds: 1 },
];

/** A transfer ends when the whole file is on the other side's disk. */
interface Contender {
  tab: Tab;
  upload(path: string): Promise<void>;
  startDownload(): Promise<void>;
}

interface Sample {
  /** In MB/s. */
  up: number;
  down: number;
  pauseMs: number;
}

async function plainHttp(tab: Tab, host: string): Promise<Contender> {
  const stored = join(temporaryFolder(), "uploaded.bin");
  const markup = '<input type="file" data-testid="file"><a href="file" download data-testid="save">Save</a>';
  const server = createServer((request, response) => {
    if (request.method === "PUT") void pipeline(request, createWriteStream(stored)).then(() => response.end());
    else if (request.url === "/file") createReadStream(stored).pipe(response);
    else response.setHeader("content-type", "text/html").end(markup);
  });
  await tab.visit(`http://${host}:${await listen(server)}/`);
  return {
    tab,
    async upload(path) {
      await tab.pick("file", path);
      await tab.evaluate(async () => {
        await fetch("file", { method: "PUT", body: document.querySelector("input")?.files?.item(0) ?? null });
      }, null);
    },
    startDownload: () => click(tab, "save"),
  };
}

/** The current page, or the one in `files`, with a daemon of its own. */
async function sealpost(tab: Tab, host: string, files?: Map<string, Buffer>): Promise<Contender> {
  const daemon = await Daemon.start(host);
  await daemon.pair(async (link) => {
    await tab.visit(link, files);
    const isIphone = await tab.evaluate(() => navigator.userAgent.includes("iPhone"), null);
    if (isIphone && files === undefined) await click(tab, "pair-here");
    await click(tab, "same");
  });
  await reach(tab, '[data-testid="attach"]');
  const script = await tab.evaluate(() => document.querySelector("script")?.getAttribute("src"), null);
  const markup = files?.get("/p") ?? readFileSync(new URL("../../../relay/page/index.html", import.meta.url));
  expect(String(markup), "the programs were built with another page").toContain(`"${script}"`);
  let sent = 0;
  return {
    tab,
    async upload(path) {
      await click(tab, "attach");
      await tab.pick("attach-file-input", path);
      await click(tab, "preview-send");
      await reach(tab, '[data-state="ready"]', { earlier: sent });
      sent += 1;
    },
    async startDownload() {
      if (files !== undefined) return click(tab, "file-save", sent - 1);
      await click(tab, "message-actions", sent - 1);
      await click(tab, "sheet-save");
    },
  };
}

async function thereAndBack({ tab, upload, startDownload }: Contender, path: string): Promise<Sample> {
  const content = readFileSync(path);
  const speedSince = (startMs: number): number => content.length / 1000 / (performance.now() - startMs);
  let [up, down, saved] = [0, 0, ""];
  const pauseMs = await longestPause(tab, async () => {
    const startMs = performance.now();
    await upload(path);
    up = speedSince(startMs);
    const turnMs = performance.now();
    saved = await tab.download(startDownload);
    down = speedSince(turnMs);
  });
  expect(readFileSync(saved).equals(content)).toBe(true);
  return { up, down, pauseMs };
}

/** The median speeds and the longest pause. */
function summarise(samples: readonly Sample[]): Sample {
  const median = (way: "up" | "down"): number =>
    samples.map((sample) => sample[way]).sort((one, other) => one - other)[Math.floor(samples.length / 2)] ?? 0;
  return { up: median("up"), down: median("down"), pauseMs: Math.max(...samples.map(({ pauseMs }) => pauseMs)) };
}

it.for(CASES)("carries a file there and back: $name", { timeout: TIMEOUT_MS }, async (setup) => {
  const { name, open, host, megabytes, rounds, goal, hasPlainPeer } = setup;
  const print = (line: string): boolean => process.stdout.write(`phone transfer: ${name}, ${megabytes} MB: ${line}\n`);
  const path = join(temporaryFolder(), "recording.bin");
  writeFileSync(path, randomBytes(megabytes * 1e6));
  const contenders = new Map([
    ["baseline", await sealpost(await open(), host, baselinePage())],
    ["now", await sealpost(await open(), host)],
  ]);
  if (hasPlainPeer) contenders.set("plain HTTP", await plainHttp(await open(), host));
  const samples = new Map([...contenders.keys()].map((label): [string, Sample[]] => [label, []]));
  for (let round = 0; round < Number(process.env["ROUNDS"] ?? rounds); round += 1) {
    for (const [label, contender] of contenders) samples.get(label)?.push(await thereAndBack(contender, path));
  }
  for (const [label, taken] of samples) {
    const { up, down, pauseMs } = summarise(taken);
    print(`${label}: up ${up.toFixed(2)}, down ${down.toFixed(2)} MB/s, longest pause ${Math.round(pauseMs)} ms`);
  }
  const [before, now] = [summarise(samples.get("baseline") ?? []), summarise(samples.get("now") ?? [])];
  const [up, down] = [now.up / before.up, now.down / before.down];
  print(`times as fast as the baseline: up ${up.toFixed(2)}, down ${down.toFixed(2)}`);
  expect.soft(now.pauseMs).toBeLessThanOrEqual(PAUSE_MS_MAX);
  if (goal !== undefined) expect.soft(Math.min(up, down)).toBeGreaterThanOrEqual(goal);
});
