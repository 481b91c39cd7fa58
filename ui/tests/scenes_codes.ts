// Codes that are read out and typed: shown, entered, and files or a text for anybody.

import type { Page } from "playwright-core";
import type { CodeView } from "../src/bindings/CodeView";
import { at, sample } from "./fixture";
import { come } from "./other_side";
import { addComputer, after, joinForm, press, type Scene } from "./scene";

const shown = after(addComputer, async (page) => at(page, "spoken-code").waitFor());
const elsewhere = async (page: Page) => sample(page, (app) => app.change("devices", { relayIsHere: false, relayHost: "relay.example.org" }));

/** The other side has done something. */
const change = (which: "given" | "taken" | "textGiven", to: Partial<CodeView>) => async (page: Page) => {
  await page.evaluate(
    ([name, change_]) => {
      const { sampleApp } = globalThis as unknown as { sampleApp: { view: { codes: Record<string, object | null> }; set: (to: object) => void } };
      const { codes } = sampleApp.view;
      sampleApp.set({ codes: { ...codes, [name]: { ...codes[name], ...change_ } } });
    },
    [which, to] as const,
  );
  await at(page, which === "given" ? "read-out" : which === "taken" ? "code-progress" : "text-code").scrollIntoViewIfNeeded();
};
const typed = (text: string) => after(joinForm, async (page) => {
  await at(page, "invitation-input").pressSequentially(text);
  await at(page, "code-form").waitFor();
});
const connecting = after(typed("7 velvet cottage abbey"), async (page) => at(page, "code-relay").fill("192.168.178.24"), press("connect"), async (page) => at(page, "code-progress").waitFor());
const texts = press("add-group", "texts-way");
const send = after(texts, async (page) => at(page, "text-to-send").fill("The key is under the third pot."), press("text-get-code"));
const receive = after(after(texts, press("tab-receive-text")), async (page) => {
  await at(page, "text-code-input").pressSequentially("7 velvet cottage abbey");
  await at(page, "code-relay").fill("192.168.178.24");
});
const sendFolder = after(texts, press("code-pick-folder"), async (page) => at(page, "attachment-size").waitFor(), press("text-get-code"));
export const offered = after(receive, press("receive-text"), async (page) => {
  await at(page, "code-progress").waitFor();
  await sample(page, (app) => (app.byCode.offered = "Scans of the rental agreement, signed by both parties.pdf"));
  await come(page);
  await at(page, "offer-accept").waitFor();
});
const accepted = after(offered, press("offer-accept"), async (page) => at(page, "file-cancel").waitFor());
const tall = 1_500;
const failure = { code: "code-relay-unreached", args: { kind: "refused" } } as const;

export const codeScenes: Record<string, Scene> = {
  "code-shown": { address: "", gate: "light", tall, go: shown },
  "code-shown-german": { address: "?lang=de", tall, go: shown },
  "code-met": { address: "", tall, isVariant: true, go: after(shown, change("given", { step: "met", code: "7-velvet-cottage-abbey" })) },
  "code-silent": { address: "", tall, isVariant: true, go: after(shown, change("given", { step: "passing", sinceMs: 1000 })) },
  "code-done": { address: "", tall, isVariant: true, go: after(shown, change("given", { step: "done", code: null })) },
  "code-wrong": { address: "", tall, go: after(shown, change("given", { step: "over", code: null, failure: { code: "code-wrong", args: {} } })) },
  "code-elsewhere": {
    address: "",
    tall,
    go: after(elsewhere, shown, change("given", { step: "reaching", code: null, failure })),
  },
  "code-elsewhere-shown": {
    address: "",
    tall,
    go: after(
      elsewhere,
      shown,
      change("given", { step: "reaching", code: null, failure }),
      async (page) => at(page, "web-address").fill("https://relay.example.org"),
      press("use-web-address"),
      change("given", { relay: "https://relay.example.org" }),
      async (page) => at(page, "web-address").scrollIntoViewIfNeeded(),
    ),
  },
  "code-lost": { address: "?scene=codes:lost" },
  "code-lost-first": { address: "?scene=codes:lost-first", isVariant: true },
  "typed-begun": { address: "", go: typed("7 ve") },
  "typed-begun-german": { address: "?lang=de", go: typed("7 ve") },
  "typed-understood": { address: "", isVariant: true, go: typed("7 velvett cott abbey") },
  "typed-wrong-word": { address: "", isVariant: true, go: typed("7 qqqq cottage") },
  "typed-relays": { address: "?scene=codes:relays", go: typed("7 velvet cottage abbey") },
  "typed-waiting": { address: "", go: connecting },
  "typed-waiting-long": { address: "", isVariant: true, go: after(connecting, change("taken", { sinceMs: 1000 })) },
  "typed-arrived": { address: "", isVariant: true, go: after(connecting, change("taken", { step: "done" })) },
  "typed-unreached": { address: "", isVariant: true, go: after(connecting, change("taken", { step: "reaching", failure })) },
  "by-code-first": { address: "?scene=first", go: press("texts-way") },
  "by-code-files": { address: "?lang=de", go: after(texts, press("code-pick-files")) },
  "by-code-shown": { address: "", gate: "light", go: sendFolder },
  "by-code-public": { address: "?lang=de", go: after(texts, press("code-pick-files", "code-relay-public", "text-get-code")) },
  "by-code-sending": { address: "", go: after(sendFolder, (page) => sample(page, (app) => app.byCode.move("given", 310_000_000))) },
  "by-code-failed": { address: "", isVariant: true, go: after(sendFolder, (page) => sample(page, (app) => app.byCode.fail("given", { code: "code-wrong", args: {} }))) },
  "by-code-link": { address: "", go: after(receive, async (page) => at(page, "text-code-input").fill("wormhole-transfer:4-purple-sausages"), press("link-public")) },
  "by-code-ambiguous": { address: "", isVariant: true, go: after(receive, async (page) => at(page, "text-code-input").fill("7-velvet-cott-abbey")) },
  "by-code-offer": { address: "?lang=de", go: offered },
  "by-code-saved": { address: "", go: after(accepted, (page) => sample(page, (app) => app.byCode.finish("taken"))) },
  "texts-send": { address: "", go: texts },
  "texts-send-german": { address: "?lang=de", go: texts },
  "texts-code": { address: "", go: send },
  "texts-done": { address: "", isVariant: true, go: after(send, change("textGiven", { step: "done", code: null })) },
  "texts-receive": { address: "", go: receive },
  "texts-received": {
    address: "",
    go: after(receive, press("receive-text"), async (page) => {
      await at(page, "code-progress").waitFor();
      await page.evaluate(() => (globalThis as unknown as { sampleApp: { comeWithCode: () => void } }).sampleApp.comeWithCode());
      await at(page, "received-text").waitFor();
    }),
  },
};
