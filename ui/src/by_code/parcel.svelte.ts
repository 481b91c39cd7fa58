// What is to be sent with a code: files, or else a text. It stays until it is delivered, so that neither
// another page nor a mistyped code loses it.

import { asAppError } from "../api";
import type { Attached } from "../bindings";
import { Attachments } from "../files/attachments.svelte";
import type { Desk } from "../state.svelte";
import { HERE } from "./relays";
import { codeDetails, hasEnded } from "./status";

export class Parcel extends Attachments {
  text = $state("");
  /** What is chosen or typed as the relay. */
  relay = $state("");

  readonly #desk: Desk;

  constructor(desk: Desk) {
    super(desk.api);
    this.#desk = desk;
  }

  get isEmpty(): boolean {
    return this.rows.length === 0 && this.text === "";
  }

  get canSend(): boolean {
    return (
      !this.isEmpty && !this.isSending && this.relay.trim() !== "" && this.rows.every((row) => row.failure === null)
    );
  }

  /** Adds what `ask` attaches, unless a code is in use. Returns the text that it found instead, if any. */
  async attach(ask: () => Promise<Attached>): Promise<string | null> {
    const desk = this.#desk;
    desk.codeTab = "send";
    desk.trouble = null;
    try {
      const { attachments, text } = await ask();
      const code = desk.view?.codes.textGiven ?? null;
      if (!desk.isOpen || this.isSending || (code !== null && !hasEnded(code))) {
        this.remove(attachments.map(({ id }) => id));
        if (desk.isOpen) desk.trouble = { code: "not-available", args: {}, reason: "codeBusy" };
        return null;
      }
      this.add(attachments);
      if (code !== null) await desk.api.cancelText();
      return text;
    } catch (thrown) {
      desk.trouble = asAppError(thrown);
      return null;
    }
  }

  /** Like `attach`, but adds a text as a new line. */
  async take(ask: () => Promise<Attached>): Promise<void> {
    const text = await this.attach(ask);
    if (text !== null) this.text = this.text === "" ? text : `${this.text}\n${text}`;
  }

  /** Asks for a code, which appears in the app's view. */
  async send(): Promise<void> {
    if (!this.canSend) return;
    this.isSending = true;
    this.failure = await this.#offer().then(() => null, asAppError);
    this.isSending = false;
  }

  handleDelivered(): void {
    if (codeDetails(this.#desk.view).given === null) this.text = "";
    else this.dropFiles();
  }

  /** The next files may be for somebody else, so the choice about locations goes too. */
  dropFiles(): void {
    this.remove(this.ids);
    this.keepLocation = false;
  }

  async #offer(): Promise<void> {
    const { api, view } = this.#desk;
    const { ids, keepLocation, text } = this;
    const relay = this.relay === HERE ? null : this.relay.trim();
    if (!(await this.finishMeasuring())) return;
    if (relay === null && view?.relay.state !== "on") await api.setRelayRunning({ on: true });
    await (ids.length === 0 ? api.sendText({ text, relay }) : api.sendAttachmentsByCode({ ids, keepLocation, relay }));
  }
}
