// The foot of a conversation: the composer, who gets its text, what that answers or replaces, and a refusal.

import { keepersText } from "../../../src/conversation/keepers";
import { t } from "../../../src/text";
import {
  type Audience,
  filesAudience,
  targetOf,
  textAudience,
  withoutTarget,
  withTarget,
} from "../addressing/audience";
import { button, h, iconButton, Part } from "../dom";
import type { TextDraft } from "../drafts/store";
import type { Group } from "../feed";
import type { Draft } from "../files/outgoing";
import type { Phone } from "../phone";
import { authorName } from "../rows";
import { declinedLine, desktopName } from "../words";
import { type Addresser, Chooser } from "./chooser";
import { type Composer, composer } from "./composer";
import { quoteBlock } from "./details";
import { sign } from "./signs";
import { strandedDraft } from "./stranded_draft";

export class Foot {
  readonly element: HTMLElement;
  readonly #declined = new Part(h("div", { class: "in-column", role: "status" }));
  readonly #banner = new Part(h("div", { class: "in-column" }));
  readonly #unstored = new Part(h("div", { class: "in-column", role: "status" }));
  readonly #write = new Part(h("div", {}));
  readonly #composer: Composer;
  readonly #chooser: Chooser;
  readonly #listeners = new Set<() => void>();

  /** `onsent` is called when a new message is stored. */
  constructor(
    private readonly phone: Phone,
    private readonly id: string,
    private readonly onsent: () => void,
  ) {
    const addresser: Addresser = {
      phone,
      group: id,
      listeners: this.#listeners,
      audience: () => this.#audience("text"),
      // During an addressed reply, only the preview of files offers a choice.
      choose: (to) => this.#change({ to, ...(this.#draft.target?.to && { target: null, edited: null }) }),
    };
    this.#chooser = new Chooser(addresser);
    this.#chooser.element.classList.add("in-column");
    this.#composer = composer({
      addresser: { ...addresser, audience: () => this.#audience("files") },
      type: (text) => this.#type(text),
      send: (what) => this.#send(what),
      keepsLocation: async () => (await phone.transfers?.keepsLocation(id)) ?? false,
    });
    const parts = [this.#declined, this.#unstored, this.#banner, this.#write].map(({ element }) => element);
    this.element = h("div", { class: "write" }, parts);
  }

  /** Lets the next text answer or replace the message at `position`. */
  aim(as: "reply" | "edit", position: number): void {
    const message = this.phone.messages.find((one) => one.position === position);
    if (message === undefined) return;
    this.#change(withTarget(this.#draft, targetOf(as, message)));
    this.#composer.focus();
  }

  update(group: Group | null): void {
    const { phone } = this;
    const ended = group === null ? "page-group-gone" : group.trouble === "ended" ? "page-group-ended" : null;
    this.#followTarget(ended !== null);
    this.#write.show(ended && [ended, this.#draft], () =>
      ended === null
        ? [this.#chooser.element, this.#composer.element]
        : h(
            "div",
            { class: "in-column ended" },
            strandedDraft(this.#draft, phone),
            h("p", { class: "hint" }, t(ended)),
          ),
    );
    this.#showDraft();
    const { hasFailed } = phone.drafts;
    this.#unstored.show(
      hasFailed,
      () => hasFailed && h("p", { class: "told caution", test: "draft-unstored" }, t("page-draft-unstored")),
    );
    const { upkeep, desktop } = this.phone;
    const declined = upkeep?.record(this.id)?.declined ?? null;
    const dismiss = (): void => void upkeep?.dismissDeclined(this.id);
    this.#declined.show(
      declined,
      () =>
        declined !== null &&
        h(
          "div",
          { class: "told bad", test: "declined" },
          sign("failed", "small"),
          h("p", {}, declinedLine(declined, desktopName(desktop))),
          button("", t("page-understood"), "declined-close", dismiss),
        ),
    );
  }

  get #draft(): TextDraft {
    return this.phone.drafts.get(this.id);
  }

  #message(): Phone["messages"][number] | undefined {
    const { target } = this.#draft;
    return this.phone.messages.find(({ position, pending }) => position === target?.position && pending !== "deletion");
  }

  #followTarget(hasEnded: boolean): void {
    const [{ target }, message] = [this.#draft, this.#message()];
    if (target === null) return;
    if (hasEnded || (this.phone.messagesOf === this.id && message === undefined))
      return this.#change(withoutTarget(this.#draft));
    // If an older page stored the message, its addressees arrive only with the next tail.
    const current = message && targetOf(target.as, message);
    if (target.to === undefined && current?.to !== undefined) this.#change({ target: current });
  }

  #audience(of: "text" | "files"): Audience {
    const devices = this.phone.devices(this.id);
    return of === "text" ? textAudience(this.#draft, this.#message(), devices) : filesAudience(this.#draft, devices);
  }

  #type(text: string): void {
    if (this.#draft.target?.as !== "edit") this.#change({ text });
    else this.#change({ edited: text === this.#message()?.text ? null : text });
  }

  #change(fields: Partial<TextDraft>): void {
    this.phone.drafts.keep({ ...this.#draft, ...fields });
    this.#showDraft();
  }

  #showDraft(): void {
    const { text, target, edited } = this.#draft;
    const shown = target?.as === "edit" ? (edited ?? this.#message()?.text ?? "") : text;
    // The message of a restored reply or edit may turn out to be gone.
    const isTargetUnread = target !== null && this.#message() === undefined;
    this.#composer.show(shown, target === null, isTargetUnread || this.#audience("text").problem !== null);
    this.#showBanner();
    this.#chooser.update();
    this.#listeners.forEach((listener) => listener());
  }

  #showBanner(): void {
    const [as, message] = [this.#draft.target?.as, this.#message()];
    const outdated =
      as === "edit"
        ? keepersText("keepers-edit", this.phone.upkeep?.record(this.id)?.conversation?.outdated ?? [])
        : null;
    this.#banner.show([as, message?.position, message?.text, outdated], () => {
      if (message === undefined) return null;
      const author =
        as === "edit" ? t("page-edit.title") : t("composer-reply", { name: authorName(message, this.phone) });
      const cancel = iconButton(sign("close"), t("cancel"), "target-cancel", () =>
        this.#change(withTarget(this.#draft, null)),
      );
      return [
        h("div", { class: "target", test: "target" }, sign(as ?? "reply"), quoteBlock({ ...message, author }), cancel),
        outdated !== null && h("p", { class: "hint", test: "outdated" }, outdated),
      ];
    });
  }

  async #send(what: string | Draft): Promise<boolean> {
    const { phone, id: group } = this;
    const { target, text } = this.#draft;
    const { address, problem } = this.#audience(typeof what === "string" ? "text" : "files");
    if (problem !== null) return false;
    // A text or a target that has changed since the tap stays.
    const remainder = (draft: TextDraft): TextDraft => {
      const isSameTarget = draft.target?.as === target?.as && draft.target?.position === target?.position;
      const isTextSent = target?.as !== "edit" && draft.text === text;
      const rest = { ...draft, text: isTextSent ? "" : draft.text };
      return isSameTarget ? withTarget(rest, null) : rest;
    };
    const isStored = await phone.drafts.send(group, remainder, (rest) =>
      target === null || typeof what !== "string"
        ? phone.write(group, what, address, rest)
        : phone.ask({ type: target.as, group, position: target.position, text: what }, address, rest),
    );
    this.#showDraft();
    if (isStored && target?.as !== "edit") this.onsent();
    return isStored;
  }
}
