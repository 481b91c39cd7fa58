// The computer's side of a conversation with details, played by a test. The real one is met by the
// journeys.

import type { Locator, Page } from "playwright-core";
import { type Conversation, type Details, NO_DETAILS } from "../src/conversation/feed";
import type { FromDesktop, Message } from "../src/feed";
import type { Scene } from "./files_scene";
import { message } from "./messages";

const TAIL = 20;

export function detailed(
  position: number,
  text: string,
  details: Partial<Details>,
  more: Partial<Message> = {},
): Message {
  return message(position, text, { ...more, details: { ...NO_DETAILS, tag: 1, ...details } });
}

export class Talk {
  messages: Message[] = [];
  readonly conversation: Conversation = { revision: 1, timer: null, outdated: [], lines: [] };
  readonly page: Page;

  constructor(readonly scene: Scene) {
    this.page = scene.page;
  }

  /** Sends the tail, after adding `messages`. */
  readonly post = async (...messages: Message[]): Promise<void> => {
    this.messages = this.messages.concat(messages);
    const from = this.messages.at(-TAIL - 1)?.position ?? null;
    await this.#tell(
      { type: "tail", group: "home", from, conversation: this.conversation },
      this.messages.slice(-TAIL),
    );
  };

  /** Sends a tail with a new revision, after deleting the messages at `positions`. */
  revise(...positions: number[]): Promise<void> {
    this.messages = this.messages.filter(({ position }) => !positions.includes(position));
    this.conversation.revision += 1;
    return this.post();
  }

  /** Answers the phone's check of the current revision, and returns the positions that it listed. */
  async answerCheck(): Promise<number[]> {
    const { revision } = this.conversation;
    let check = await this.scene.desktop.hearBody("check");
    while (check.revision !== revision) check = await this.scene.desktop.hearBody("check");
    let position = 0;
    const held = new Map(check.held.map(([step, tag]) => [(position += step), tag]));
    const tagAt = (at: number): number | null => {
      const found = this.messages.find((one) => one.position === at);
      return found === undefined ? null : (found.details?.tag ?? 0);
    };
    const wrong = [...held].filter(([at, tag]) => tagAt(at) !== tag).map(([at]) => at);
    const gaps = this.messages
      .filter((one, index) => index > 0 && held.has(one.position) && !held.has(this.messages[index - 1]?.position ?? 0))
      .map((one) => one.position);
    const steps = (positions: number[]): number[] => positions.map((at, index) => at - (positions[index - 1] ?? 0));
    await this.scene.desktop.tell({
      type: "checked",
      group: "home",
      revision,
      differing: steps(wrong).map((step, index) => [step, tagAt(wrong[index] ?? 0)]),
      gaps: steps(gaps),
    });
    return [...held.keys()];
  }

  async answerHistory(): Promise<void> {
    const { id, before } = await this.scene.desktop.hearBody("history");
    const older = this.messages.filter(({ position }) => position < before);
    await this.#tell({ type: "page", group: "home", request: id, more: older.length > 50 }, older.slice(-50));
  }

  /** Writes a text on the phone, and lists it as the computer does. */
  readonly write = async (text: string): Promise<Message> => {
    await this.page.getByTestId("composer").fill(text);
    await this.page.getByTestId("send").tap();
    const { id } = await this.scene.desktop.hearBody("text");
    const written = message((this.messages.at(-1)?.position ?? 0) + 1, text, {
      id,
      own: true,
      author: "Study",
      via: "Pocket",
    });
    await this.post(written);
    // The page can send a text before it shows it. Only one that isn't listed yet has a state here.
    await this.row(text)
      .filter({ hasNot: this.page.getByTestId("state") })
      .waitFor();
    return written;
  };

  readonly row = (text: string): Locator =>
    this.page.getByTestId("message").filter({ has: this.page.getByTestId("message-text").filter({ hasText: text }) });

  /** Opens the sheet of the message with `text`, and taps its buttons in order. */
  readonly act = async (text: string, ...buttons: string[]): Promise<void> => {
    await this.row(text).getByTestId("message-actions").tap();
    for (const name of buttons) await this.page.getByTestId(name).first().tap();
  };

  /** The places that have `marker`: object stores, web storage, and the page with its fields. */
  traces(marker: string): Promise<string[]> {
    return this.page.evaluate(async (marker) => {
      const ask = <Result>(request: IDBRequest<Result>): Promise<Result> =>
        new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
      const flatten = async (value: unknown): Promise<string> => {
        if (value instanceof Blob) return value.text();
        if (value instanceof Uint8Array) return new TextDecoder().decode(value);
        return typeof value === "object" && value !== null
          ? (await Promise.all(Object.values(value).map(flatten))).join()
          : String(value);
      };
      const fields = [...document.querySelectorAll("textarea")].map(({ value }) => value);
      const places: [string, unknown][] = [
        ["page", [document.documentElement.outerHTML, fields]],
        ["web storage", [{ ...localStorage }, { ...sessionStorage }]],
      ];
      for (const { name = "" } of await indexedDB.databases()) {
        const database = await ask(indexedDB.open(name));
        for (const store of database.objectStoreNames) {
          const all = database.transaction(store).objectStore(store);
          places.push([store, await Promise.all([ask(all.getAllKeys()), ask(all.getAll())])]);
        }
        database.close();
      }
      const texts = await Promise.all(places.map(([, value]) => flatten(value)));
      return places.filter((_, index) => texts[index]?.includes(marker)).map(([name]) => name);
    }, marker);
  }

  #tell(body: object, all: Message[]): Promise<void> {
    const beside = (name: "details" | "files"): object[] =>
      all.flatMap((one) => (one[name] ? [{ ...one[name], position: one.position }] : []));
    const messages = all.map((one) => ({ ...one, details: undefined, files: undefined }));
    return this.scene.desktop.tell({
      ...body,
      messages,
      details: beside("details"),
      files: beside("files"),
    } as unknown as FromDesktop);
  }
}

/** Fills the conversation with every kind of detail. */
export async function showEverything(talk: Talk): Promise<void> {
  const { scene, conversation } = talk;
  const [expiresAt, delivery] = [
    Date.now() + 86_400_000,
    { state: "onRelay" as const, onRelay: 3, total: 3, reason: null },
  ];
  const reactions = [
    { emoji: "👍", count: 2, names: ["Study", "Jonas"], own: true },
    { emoji: "🎉", count: 1, names: ["Anna"], own: false },
  ];
  Object.assign(conversation, {
    timer: 86_400,
    outdated: ["Attic"],
    lines: [{ at: Date.now() - 70_000, kind: "added", who: "Jonas", other: "Anna", seconds: null }],
  });
  await talk.post(
    detailed(1, "The code is `4711`.", { passedOnBy: "Anna" }),
    detailed(2, "Train at 8:14?", { reactions, edited: true }, { author: "Jonas" }),
    detailed(3, "Booked.", { receipts: { delivered: 2, read: 0 } }, { own: true, author: "Study", delivery }),
  );
  const quote = { position: 2, author: "Jonas", text: "Train at 8:14?", expiresAt: null };
  const mine = await talk.write("See you on the platform");
  Object.assign(
    mine,
    detailed(
      4,
      mine.text ?? "",
      { quote, expiresAt, reactions: reactions.slice(1), receipts: { delivered: 3, read: 3 } },
      { ...mine, delivery },
    ),
  );
  await talk.post();
  await scene.sees("quote", "Train");
}
