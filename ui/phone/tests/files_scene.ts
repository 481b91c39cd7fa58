// A paired phone with a group open, for the tests of files.

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { launch } from "../../tests/browser";
import type { FromDesktop, Message } from "../src/feed";
import type { Files, Offer } from "../src/files/feed";
import { Computer } from "./computer";
import { Desktop } from "./desktop";
import { message } from "./messages";
import { BROWSER_OPTIONS, type PhoneLook, TestPhone } from "./page";
import { type Relay, startRelay } from "./relay";

/** The commits of earlier pages, for the tests of what those have stored. */
export const [RELEASE_0_1, RELEASE_0_3] = ["f16e9c3", "6a4cbfd3"];

const SCRIPT_AND_STYLE = /\/p\/page\.(js|css)\?/;

interface SceneLook extends PhoneLook {
  /** The commit whose page the phone gets, until `updatePage`. */
  release?: string;
}

async function serveRelease(context: BrowserContext, commit: string): Promise<void> {
  await context.route(SCRIPT_AND_STYLE, (route) => {
    const name = new URL(route.request().url()).pathname.replace("/p/", "");
    return route.fulfill({
      body: execFileSync("git", ["show", `${commit}:relay/page/${name}`]),
      contentType: name.endsWith("js") ? "text/javascript" : "text/css",
    });
  });
}

export class Scene {
  readonly #files: (Files & { position: number })[] = [];

  private constructor(
    readonly phone: TestPhone,
    readonly page: Page,
    readonly desktop: Desktop,
    readonly computer: Computer,
  ) {}

  static async open(browser: Browser, relay: Relay, look: SceneLook = {}): Promise<Scene> {
    const phone = await TestPhone.open(browser, relay, look);
    if (look.release !== undefined) await serveRelease(phone.context, look.release);
    const [desktop, computer] = [new Desktop(relay.base), await Computer.serve(phone.context)];
    const scene = new Scene(phone, await phone.pair(desktop), desktop, computer);
    await scene.share(["home"]);
    // That page doesn't open an only group by itself.
    if (look.release === RELEASE_0_1) await scene.page.getByTestId("group").tap();
    await scene.page.getByTestId("conversation").waitFor();
    return scene;
  }

  /** Serves the current page from the next reload on. */
  updatePage(): Promise<void> {
    return this.phone.context.unroute(SCRIPT_AND_STYLE);
  }

  share(ids: string[]): Promise<void> {
    const groups = ids.map((id) => ({ id, name: "Home", members: 3, unread: 0, last: null, trouble: null }));
    return this.desktop.tell({
      type: "groups",
      desktop: this.desktop.name,
      phone: "Pocket",
      language: "en",
      groups,
    });
  }

  /** Adds a file message to the group, or replaces the files of the one that has this transfer. */
  async post(files: Files, more: Partial<Message> = {}): Promise<void> {
    const { messages } = this.desktop;
    const known = this.#files.find(({ transfer }) => transfer === files.transfer);
    if (known === undefined) {
      messages.push(message(messages.length + 1, "names", more));
      this.#files.push({ ...files, position: messages.length });
    } else Object.assign(known, files);
    await this.desktop.tell({ type: "tail", group: "home", from: null, messages, files: this.#files } as FromDesktop);
  }

  /** Makes the messages of photos that another member sent together, from position 1 on. */
  async photos(count: number): Promise<Message[]> {
    const [content, at] = [await this.jpeg(640, 480), Date.now()];
    return Array.from({ length: count }, (_, index) => {
      const name = `IMG_${index + 1}.jpg`;
      return message(index + 1, name, { at, files: this.computer.offer([{ name, content }], { image: [640, 480] }) });
    });
  }

  async pick(...files: [name: string, content: Buffer, type?: string][]): Promise<void> {
    await this.page.getByTestId("attach").click();
    const choosing = this.page.waitForEvent("filechooser");
    await this.page.getByTestId("attach-file").click();
    await (await choosing).setFiles(files.map(([name, buffer, mimeType = ""]) => ({ name, buffer, mimeType })));
  }

  /** Takes the phone's next offer as the computer does. */
  async accept(contentBytes: number): Promise<{ offer: Offer; files: Files }> {
    const offer = await this.desktop.hearBody("offerFiles");
    const files = this.computer.accept(offer, contentBytes);
    await this.post(files, { id: offer.id, own: true, via: "Pocket" });
    return { offer, files };
  }

  async uploaded(files: Files): Promise<Buffer> {
    await expect.poll(() => this.computer.content(files) !== null).toBe(true);
    return this.computer.content(files) ?? Buffer.alloc(0);
  }

  /** Does something that saves a file, and returns its name and content. */
  async saved(act: () => unknown): Promise<[string, Buffer]> {
    const [download] = await Promise.all([this.page.waitForEvent("download"), act()]);
    return [download.suggestedFilename(), readFileSync(await download.path())];
  }

  async sees(test: string, words: string): Promise<void> {
    const read = async (): Promise<string> => (await this.page.getByTestId(test).allInnerTexts()).join("\n");
    await expect.poll(async () => (await read()).replace(/[\u2066-\u2069]/g, "")).toContain(words);
  }

  async reload(): Promise<void> {
    await this.page.reload();
    await this.page.getByTestId("conversation").waitFor();
  }

  /** The kinds of what the phone stores of files. */
  stored(): Promise<string[]> {
    return this.page.evaluate(async () => {
      const ask = <Result>(request: IDBRequest<Result>): Promise<Result> =>
        new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
      const database = await ask(indexedDB.open("sealpost-phone", 1));
      const keys = await ask(database.transaction("single").objectStore("single").getAllKeys());
      database.close();
      return [...new Set(keys.flatMap((key) => (Array.isArray(key) ? [String(key[0])] : [])))];
    });
  }

  /** A JPEG of a landscape, drawn by the browser. */
  async jpeg(width: number, height: number): Promise<Buffer> {
    const url = await this.page.evaluate(
      (size) => {
        const canvas = Object.assign(document.createElement("canvas"), size);
        const context = canvas.getContext("2d") as CanvasRenderingContext2D;
        for (const [index, colour] of ["#8cf", "#6a5", "#473"].entries()) {
          context.fillStyle = colour;
          context.fillRect(0, (index * size.height) / 3, size.width, size.height);
        }
        return canvas.toDataURL("image/jpeg");
      },
      { width, height },
    );
    return Buffer.from(url.split(",")[1] ?? "", "base64");
  }
}

/** Starts a relay and a browser for the calling file, and closes each test's phones after it. */
export function useScenes(): (look?: SceneLook) => Promise<Scene> {
  let relay: Relay;
  let browser: Browser;
  const scenes: Scene[] = [];
  beforeAll(async () => {
    [relay, browser] = await Promise.all([startRelay(), launch(BROWSER_OPTIONS)]);
  });
  afterEach(async () => {
    const phones = scenes.splice(0).map(({ phone }) => phone);
    await Promise.all(phones.map((phone) => phone.close()));
    expect(phones.flatMap(({ complaints }) => complaints)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    await relay.close();
  });
  return async (look) => {
    const scene = await Scene.open(browser, relay, look);
    scenes.push(scene);
    return scene;
  };
}
