// The foot of a conversation: the composer, what its text answers or replaces, and a refusal.

import { keepersText } from "../../../src/conversation/keepers";
import { t } from "../../../src/text";
import { button, h, iconButton, Part } from "../dom";
import type { Group } from "../feed";
import type { Draft } from "../files/outgoing";
import type { Phone } from "../phone";
import { authorName } from "../rows";
import { declinedLine, desktopName } from "../words";
import { type Composer, composer } from "./composer";
import { quoteBlock } from "./details";
import { sign } from "./signs";

export class Foot {
  readonly element: HTMLElement;
  readonly #declined = new Part(h("div", { class: "in-column", role: "status" }));
  readonly #banner = new Part(h("div", { class: "in-column" }));
  readonly #write = new Part(h("div", {}));
  readonly #composer: Composer;
  #target: { as: "reply" | "edit"; position: number } | null = null;

  /** `onsent` is called when a new message is stored. */
  constructor(
    private readonly phone: Phone,
    private readonly id: string,
    private readonly onsent: () => void,
  ) {
    this.#composer = composer(
      id,
      (what) => this.#send(what),
      async () => (await phone.transfers?.keepsLocation(id)) ?? false,
    );
    this.element = h("div", { class: "write" }, this.#declined.element, this.#banner.element, this.#write.element);
  }

  /** Lets the next text answer or replace the message at `position`. */
  aim(as: "reply" | "edit", position: number): void {
    this.#target = { as, position };
    this.#composer.setMode(as, this.#message()?.text ?? "");
    this.#showBanner();
  }

  update(group: Group | null): void {
    const ended = group === null ? "page-group-gone" : group.trouble === "ended" ? "page-group-ended" : null;
    this.#write.show(ended, () =>
      ended === null ? this.#composer.element : h("p", { class: "hint in-column ended" }, t(ended)),
    );
    if (this.#target !== null && (ended !== null || this.#message() === undefined)) {
      this.#composer.keepEdit();
      this.#cancel();
    }
    this.#showBanner();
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

  #message(): Phone["messages"][number] | undefined {
    return this.phone.messages.find(
      ({ position, pending }) => position === this.#target?.position && pending !== "deletion",
    );
  }

  #cancel(): void {
    this.#target = null;
    this.#composer.setMode("new");
    this.#showBanner();
  }

  #showBanner(): void {
    const [as, message] = [this.#target?.as, this.#message()];
    const outdated =
      as === "edit"
        ? keepersText("keepers-edit", this.phone.upkeep?.record(this.id)?.conversation?.outdated ?? [])
        : null;
    this.#banner.show([as, message?.position, message?.text, outdated], () => {
      if (message === undefined) return null;
      const author =
        as === "edit" ? t("page-edit.title") : t("composer-reply", { name: authorName(message, this.phone) });
      const cancel = iconButton(sign("close"), t("cancel"), "target-cancel", () => this.#cancel());
      return [
        h("div", { class: "target", test: "target" }, sign(as ?? "reply"), quoteBlock({ ...message, author }), cancel),
        outdated !== null && h("p", { class: "hint", test: "outdated" }, outdated),
      ];
    });
  }

  async #send(what: string | Draft): Promise<boolean> {
    const { phone, id: group } = this;
    const target = this.#target;
    const isStored = await (target === null || typeof what !== "string"
      ? phone.write(group, what)
      : phone.ask({ type: target.as, group, position: target.position, text: what }));
    if (isStored && target !== null && target === this.#target) this.#cancel();
    if (isStored && target?.as !== "edit") this.onsent();
    return isStored;
  }
}
