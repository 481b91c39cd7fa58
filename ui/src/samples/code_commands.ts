// The sample app's commands about codes that are read out and typed, and what the other side
// does with them.

import type { CodesView } from "../bindings/CodesView";
import type { CodeReading } from "../bindings/CodeReading";
import { type Args, refusal, type SampleState } from "./app";
import type { SampleByCode } from "./by_code";
import { code } from "./codes";
import { LINK } from "./pairing_commands";

const WORDS = ["abbey", "cabin", "cottage", "couple", "vehicle", "velvet", "venture", "verdict"];
const TEXT = "The key is under the third pot.\nBring the <b>ladder</b>, please.";

export function codeCommands(app: SampleState, byCode: SampleByCode) {
  const change = (to: Partial<CodesView>): void => app.set({ codes: { ...app.view.codes, ...to } });
  /** What waits for the other side, and how it is told. */
  let settle: ((outcome: "here" | "cancelled") => void) | null = null;
  const wait = async (which: "taken" | "textTaken", relay: unknown): Promise<void> => {
    change({ lost: null, [which]: code({ gives: false, step: "waiting", relay: String(relay) }) });
    const outcome = await new Promise<"here" | "cancelled">((resolve) => {
      settle = resolve;
      Object.assign(app, { comeWithCode: () => resolve("here") });
    });
    settle = null;
    if (outcome === "here") return;
    change({ [which]: null });
    throw refusal("code-cancelled");
  };
  const cancel = (which: "taken" | "textTaken"): void => {
    change({ [which]: null });
    settle?.("cancelled");
  };
  return {
    start_code: ({ group }: Args) => change({ lost: null, given: code({ group: String(group) }) }),
    read_code: ({ text, any }: Args) => read(String(text), any === true),
    take_code: async ({ relay }: Args) => {
      await wait("taken", relay);
      change({ taken: null });
      return { invitation: LINK, isSameRelay: relay !== "elsewhere" };
    },
    cancel_taking: () => cancel("taken"),
    send_text: (args: Args) => byCode.give(args, null),
    receive_by_code: async (args: Args) => {
      byCode.calls.push(["receive", args]);
      await wait("textTaken", args["relay"]);
      if (byCode.offer()) return { text: null };
      const { textTaken } = app.view.codes;
      change({ textTaken: textTaken && { ...textTaken, step: "arrived" } });
      return { text: TEXT };
    },
    text_shown: () => {
      const { textTaken } = app.view.codes;
      change({ textTaken: textTaken && { ...textTaken, step: "done" } });
    },
    cancel_text: () => byCode.end("given"),
    cancel_receiving: () => {
      byCode.end("taken");
      cancel("textTaken");
    },
    dismiss_lost_code: () => change({ lost: null }),
  };
}

/** Not as clever as the app: one slip at the end, and words that were begun. */
function read(text: string, any: boolean): CodeReading {
  const nothing: CodeReading = { isCode: /^\s*\d/.test(text) && !/[#@:]/.test(text), code: null, corrected: false, failure: null, place: 0, words: [] };
  const [plate = "", ...typed] = text.trim().toLowerCase().split(/[\s-]+/);
  if (!nothing.isCode) return nothing;
  const meant = typed.map((one) => WORDS.find((word) => word === one) ?? WORDS.find((word) => one.length > 3 && word.startsWith(one.slice(0, 4))));
  const wrong = meant.indexOf(undefined);
  const place = Math.max(0, typed.length - 1);
  const begun = typed[place] ?? "";
  const isTyping = /\p{Letter}$/u.test(text) && begun.length > 1 && !WORDS.includes(begun);
  const words = isTyping ? WORDS.filter((word) => word.startsWith(begun)) : [];
  if (wrong === -1 && typed.length === 3) return { ...nothing, code: [plate, ...meant].join("-"), corrected: meant.join() !== typed.join(), place, words };
  if (any && typed.length > 0) return { ...nothing, code: text.trim().replace(/\s+/g, "-"), place, words };
  const failure = wrong !== -1 && typed.length > 0 ? refusal("code-invalid", { part: "word", place: wrong + 1, near: "velvet" }) : refusal("code-invalid", { part: typed.length === 0 ? "noWords" : "wordCount", found: typed.length });
  return { ...nothing, failure, place, words };
}
