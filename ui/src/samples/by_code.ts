// The sample app's transfers with a code. They move only when a test or the console moves them.

import type { AppError, CodeFiles, CodeLink, CodeView, TransferView } from "../bindings";
import { codeDetails } from "../by_code/status";
import { type Args, refusal, type SampleState } from "./app";
import qrSvg from "./code.svg?raw";
import { code } from "./codes";
import { item } from "./files";

type Side = "given" | "taken";

const BYTES = 880_000_000;
const LINK = "wormhole-transfer:7-velvet-cottage-abbey";
const slots = { given: "textGiven", taken: "textTaken" } as const;

export class SampleByCode {
  /** The name that the other side offers; null for a text. */
  offered: string | null = null;
  /** The commands that reach outside of the app, with their arguments. */
  readonly calls: [string, Args][] = [];

  readonly #app: SampleState;
  readonly #attached: Map<number, string>;
  #folder = "";

  constructor(app: SampleState, attached: Map<number, string>) {
    this.#app = app;
    this.#attached = attached;
  }

  commands() {
    return {
      read_code_link: ({ text }: Args) => readLink(String(text)),
      send_attachments_by_code: (args: Args) => {
        const [first = "", ...others] = (args["ids"] as number[]).map((id) => this.#attached.get(id));
        this.give(args, codeFiles(others.length > 0 ? "Files/" : first));
      },
      accept_to_downloads: () => this.#accept("/home/anna/Downloads"),
      accept_to_folder: () => this.#accept("/home/anna/Documents"),
      open_accepted: () => {
        this.calls.push(["open", {}]);
        return { isRefused: false };
      },
      show_accepted: () => void this.calls.push(["show", {}]),
    };
  }

  give(args: Args, files: CodeFiles | null): void {
    const { relay } = args;
    if (relay === null && this.#app.view.relay.state !== "on") throw refusal("code-door-closed");
    this.calls.push(["send", args]);
    this.#set("given", code(typeof relay === "string" ? { relay } : {}), files);
  }

  /** Lets the offer arrive, and returns whether there is one. */
  offer(): boolean {
    if (this.offered !== null) this.#set("taken", code({ gives: false, step: "arrived" }), codeFiles(this.offered));
    return this.offered !== null;
  }

  move(side: Side, doneBytes: number): void {
    const state = side === "given" ? "uploading" : "downloading";
    this.#change(side, { step: "passing" }, { state, doneBytes, bytesPerSecond: 11_000_000 });
  }

  finish(side: Side): void {
    this.#change(side, { step: "done" }, { state: "done", saved: side === "given" ? [] : [`${this.#folder}/saved`] });
  }

  fail(side: Side, failure: AppError): void {
    this.#change(side, { step: "over", failure }, { state: "failed", failure });
  }

  end(side: Side): void {
    this.#set(side, null, null);
  }

  #accept(folder: string): { saved: true } {
    this.calls.push(["accept", { folder }]);
    this.#folder = folder;
    this.move("taken", 0);
    return { saved: true };
  }

  #change(side: Side, to: Partial<CodeView>, transfer: Partial<TransferView>): void {
    const files = codeDetails(this.#app.view)[side];
    const changed = files && { ...files, isDirect: true, transfer: { ...files.transfer, ...transfer } };
    this.#set(side, code({ gives: side === "given", ...to }), changed);
  }

  #set(side: Side, shown: CodeView | null, files: CodeFiles | null): void {
    const { view } = this.#app;
    this.#app.set({
      codes: { ...view.codes, lost: null, [slots[side]]: shown },
      codeDetails: { ...codeDetails(view), link: LINK, qrSvg, [side]: files },
    });
  }
}

export function codeFiles(name: string): CodeFiles {
  return {
    item: item(name, BYTES),
    fileCount: name.endsWith("/") ? 214 : 1,
    transfer: {
      state: "offered",
      wait: null,
      failure: null,
      doneBytes: 0,
      totalBytes: BYTES,
      bytesPerSecond: null,
      isKept: false,
      isReadable: false,
      saved: [],
      savingTo: null,
    },
    isDirect: null,
    isOpenable: name.endsWith(".pdf"),
    changes: { named: [], more: 0, isTruncated: false },
  };
}

function readLink(text: string): CodeLink | null {
  if (!text.startsWith("wormhole-transfer:")) return null;
  const { pathname, searchParams } = new URL(text);
  if (pathname === "") throw refusal("code-invalid", { part: "noWords" });
  const relay = searchParams.get("rendezvous");
  return { code: pathname, relay: relay ?? "public", isPublic: relay === null };
}
