// What another app shared, and the choice of its group and devices. Any site can post a share, so
// nothing leaves without a tap.

import { cleanName } from "../../../src/names";
import { formatBytes, t } from "../../../src/text";
import { type Audience, type Choice, chosenAudience } from "../addressing/audience";
import { nameList } from "../addressing/words";
import { bdi, button, fileName, h, iconButton, Part, type Screen } from "../dom";
import { emptyDraft, type TextDraft } from "../drafts/store";
import type { Group } from "../feed";
import { FILES_MAX, KEPT_BYTES_MAX } from "../files/limit";
import { safeName } from "../files/name";
import type { Draft } from "../files/outgoing";
import { TEXT_BYTES_MAX } from "../limit";
import { utf8 } from "../link/bytes";
import { openPreview } from "../parts/attach";
import { type Addresser, Chooser } from "../parts/chooser";
import { closeDialogs } from "../parts/dialog";
import { bar, LinkLine } from "../parts/line";
import { sign } from "../parts/signs";
import type { Phone } from "../phone";
import type { Refusal, Share } from "../share/shares";
import { desktopName } from "../words";
import { deadEnd } from "./dead_end";

const NAMES_SHOWN = 5;

const refusalKeys: Record<Refusal, string> = {
  empty: "page-incoming-refused.empty",
  expired: "page-incoming-refused.expired",
  failed: "page-incoming-refused.failed",
  noRoom: "page-incoming-refused.room",
  queueFull: "page-incoming-refused.queue",
  tooLarge: "page-incoming-refused.large",
  tooMany: "page-attach-too-many",
  unpaired: "page-incoming-refused.unpaired",
};

export function refusedShare(phone: Phone, refusal: Refusal): Screen {
  const about = t(refusalKeys[refusal], { count: FILES_MAX, size: formatBytes(KEPT_BYTES_MAX) });
  const more = button("wide", t("page-understood"), "understood", () => phone.shares.setRefusal(null));
  return deadEnd({ sign: "failed", title: t("page-incoming-refused"), about, more });
}

export class ShareScreen implements Screen {
  readonly element: HTMLElement;
  readonly #line: LinkLine;
  readonly #text = h("textarea", { class: "input", rows: 4, dir: "auto", test: "share-text" });
  readonly #choices = new Part(h("div", { class: "column" }));
  readonly #listeners = new Set<() => void>();
  /** Each updates the entry of one group. */
  #entries: (() => void)[] = [];
  /** The groups that were offered last. */
  #offered: readonly Group[] = [];
  #isSending = false;

  constructor(
    private readonly phone: Phone,
    private readonly share: Share,
  ) {
    const { files } = share;
    const draft = phone.drafts.get(share.key);
    const text = draft.share === undefined ? share.text : draft.text;
    const label = t(files.length > 0 ? "page-attach-caption" : "composer-label");
    Object.assign(this.#text, { value: text, placeholder: label, oninput: () => this.#type(this.#text.value) });
    this.#text.setAttribute("aria-label", label);
    this.#line = new LinkLine(phone);
    const back = iconButton(sign("back"), t("back"), "back", () => phone.back());
    const parts = [
      h("p", { class: "hint" }, t("page-incoming.about")),
      files.length > 0 && fileList(files),
      this.#text,
      this.#choices.element,
      button("wide", t("page-incoming.discard"), "share-discard", () => this.#discard()),
    ];
    this.element = h(
      "main",
      { class: "page", test: "share" },
      bar(this.#line, back, h("h1", {}, t("page-incoming"))),
      h("div", { class: "scroll" }, h("div", { class: "column" }, parts)),
    );
  }

  update(): void {
    this.#line.update();
    const groups = this.phone.groups?.groups.filter(({ trouble }) => trouble !== "ended") ?? [];
    if (this.#offered.some(({ id }) => !groups.some((group) => group.id === id))) closeDialogs();
    this.#offered = groups;
    const over = Math.max(0, utf8(this.#text.value).length - TEXT_BYTES_MAX);
    const isBlocked = over > 0 || (this.share.files.length === 0 && this.#text.value.trim() === "");
    this.#choices.show([groups.map(({ id, name }) => [id, name]), over, isBlocked], () => {
      const entries = groups.map((group) => this.#entry(group, isBlocked));
      this.#entries = entries.map(({ update }) => update);
      return [
        over > 0 && h("p", { class: "trouble", role: "alert" }, t("composer-too-long", { over, max: TEXT_BYTES_MAX })),
        groups.length === 0 && h("p", {}, t("page-groups-none.about", { desktop: desktopName(this.phone.desktop) })),
        entries.map(({ element }) => element),
      ];
    });
    for (const update of [...this.#entries, ...this.#listeners]) update();
  }

  #type(text: string): void {
    if (this.#text.value !== text) this.#text.value = text;
    this.#keep();
  }

  /** Stores the text with every group's choice, so that none of those changes under it later. */
  #keep(changed?: { group: string; to: Choice }): void {
    const choices = this.#offered.map(({ id }) =>
      id === changed?.group ? changed : { group: id, to: this.#choice(id) },
    );
    const draft: TextDraft = { ...emptyDraft(this.share.key), text: this.#text.value, share: "typed", choices };
    if (!this.#isSending) this.phone.drafts.keep(draft);
    this.update();
  }

  /** A share begins with the group's own choice. */
  #choice(group: string): Choice {
    const { drafts } = this.phone;
    return (drafts.get(this.share.key).choices?.find((one) => one.group === group) ?? drafts.get(group)).to;
  }

  #audience(group: string): Audience {
    return chosenAudience(this.#choice(group), this.phone.devices(group));
  }

  #entry({ id, name }: Group, isBlocked: boolean): Screen {
    const [hasFiles, groupName] = [this.share.files.length > 0, cleanName(name) || t("group-unnamed")];
    const addresser: Addresser = {
      phone: this.phone,
      group: id,
      listeners: this.#listeners,
      audience: () => this.#audience(id),
      choose: (to) => this.#keep({ group: id, to }),
    };
    const [heading, chooser] = [h("h2", {}, bdi(groupName)), new Chooser(addresser)];
    const send = button("wide primary", "", "share-group", () =>
      hasFiles ? this.#preview(addresser) : void this.#send(id, this.#text.value),
    );
    const element = h("div", {}, heading, chooser.element, send);
    const update = (): void => {
      chooser.update();
      heading.hidden = chooser.element.hidden;
      element.classList.toggle("card", !heading.hidden);
      const { address, problem } = addresser.audience();
      const group = address === undefined ? groupName : nameList(address.names);
      send.textContent = problem ? t("send") : t(hasFiles ? "page-incoming.preview" : "page-incoming.send", { group });
      send.disabled = isBlocked || problem !== null;
    };
    return { element, update };
  }

  #preview(addresser: Addresser): void {
    const { group } = addresser;
    openPreview(this.share.files, this.#text.value, {
      addresser,
      keepsLocation: async () => (await this.phone.transfers?.keepsLocation(group)) ?? false,
      type: (caption) => this.#type(caption),
      send: (draft) => this.#send(group, draft),
    });
  }

  /** The share is removed only once its messages are stored. */
  async #send(group: string, what: string | Draft): Promise<boolean> {
    const { address, problem } = this.#audience(group);
    if (this.#isSending || problem !== null) return false;
    this.#isSending = true;
    const { phone, share } = this;
    const queued = (): TextDraft => ({ ...emptyDraft(share.key), share: "queued" });
    const isStored = await phone.drafts.send(share.key, queued, (rest) => phone.write(group, what, address, rest));
    this.#isSending = false;
    if (!isStored) return false;
    phone.go({ is: "group", group });
    await phone.shares.remove(share);
    return true;
  }

  #discard(): void {
    this.phone.back();
    void this.phone.shares.remove(this.share);
  }
}

function fileList(files: readonly File[]): HTMLElement {
  const size = formatBytes(files.reduce((sum, file) => sum + file.size, 0));
  return h(
    "section",
    { class: "card" },
    h("h2", {}, t("page-file-total", { count: files.length, size })),
    files.slice(0, NAMES_SHOWN).map(({ name }) => h("p", { class: "hint" }, fileName(safeName(name)))),
    files.length > NAMES_SHOWN &&
      h("p", { class: "hint" }, t("page-file-and-more", { count: files.length - NAMES_SHOWN })),
  );
}
