// The messages of one group, and where to write.

import { firstNewAfter } from "../../../src/list/rows";
import { cleanName } from "../../../src/names";
import { timerText } from "../../../src/conversation/timer";
import { t } from "../../../src/text";
import { isFromHere } from "../conversation/authorship";
import { withAlbums } from "../conversation/albums";
import { WholeTexts } from "../conversation/whole_texts";
import { bdi, h, iconButton, Part, type Screen, spoken } from "../dom";
import type { Group, TextPart } from "../feed";
import { isNews } from "../greeting";
import { RowList } from "../list";
import { closeStaleSheets } from "../parts/actions";
import { updateCards } from "../parts/card";
import { closeDialogs, closeStaleDialogs } from "../parts/dialog";
import { Foot } from "../parts/foot";
import { bar, LinkLine } from "../parts/line";
import { lineRow, messageRow, type RowContext } from "../parts/message";
import { Player } from "../parts/player";
import { sign } from "../parts/signs";
import { stateOf } from "../parts/state";
import type { Phone } from "../phone";
import { buildConversation, type ConversationRow, type LineRow, withLines } from "../rows";
import { desktopName, devices } from "../words";

export function conversationScreen(phone: Phone, id: string): Screen {
  return new ConversationScreen(phone, id);
}

class ConversationScreen implements Screen {
  readonly element: HTMLElement;
  readonly #line: LinkLine;
  readonly #head = new Part(h("div", { class: "head" }));
  readonly #empty = new Part(h("div", { class: "scroll empty" }));
  readonly #foot: Foot;
  readonly #list: RowList<ConversationRow | LineRow>;
  #conditions = { isReached: false, isStuck: false, isOpen: false };
  readonly #jump: HTMLButtonElement;
  readonly #spoken = h("p", { class: "visually-hidden", role: "status", test: "spoken" });
  /** The newest message that was there, or was told. */
  #toldUpTo: number | null = null;
  /** The message whose text was spoken. */
  #told: { position: number; text: string | null } | null = null;
  /** Where the new messages began when the group was opened. */
  #firstNew: number | null = null;
  #isOpened = false;
  #shown = "";
  /** The frame that will show the transfers' progress. */
  #frame = 0;
  readonly #showTransfers = (): void => {
    this.#frame ||= requestAnimationFrame(() => {
      this.#frame = 0;
      updateCards(this.element);
      this.#list.refresh();
    });
  };
  readonly #player = new Player(this.#showTransfers);
  readonly #expanded = new Set<string>();
  readonly #wholeTexts = new WholeTexts((position, offset) => void this.phone.ask({ type: "wholeText", group: this.id, position, offset }));
  readonly #handleTextPart = (part: TextPart): void => {
    if (part.group !== this.id) return;
    this.#wholeTexts.handlePart(part);
    this.update();
  };

  constructor(
    private readonly phone: Phone,
    private readonly id: string,
  ) {
    this.#line = new LinkLine(phone);
    this.#foot = new Foot(phone, id, () => {
      this.#firstNew = null;
      this.#list.goToEnd();
    });
    phone.transfers?.listeners.add(this.#showTransfers);
    phone.textListeners.add(this.#handleTextPart);
    this.#list = new RowList(t("messages-label"), (row, place, count) => this.#draw(row, place, count), (row, isAtEnd) => this.#handlePlace(row, isAtEnd));
    this.#jump = iconButton(sign("down"), t("jump-end"), "jump-to-end", () => this.#list.goToEnd());
    this.#jump.classList.add("jump");
    this.#jump.hidden = true;
    const back = iconButton(sign("back"), t("back"), "back", () => phone.back());
    this.element = h("main", { class: "page talk", test: "conversation" }, bar(this.#line, back, this.#head.element), this.#empty.element, h("div", { class: "frame" }, this.#list.element, this.#jump), this.#foot.element, this.#spoken, this.#player.dock);
  }

  update(): void {
    const { phone, id } = this;
    const group = phone.groups?.groups.find((one) => one.id === id) ?? null;
    this.#line.update();
    const name = cleanName(group?.name ?? "") || t("group-unnamed");
    this.element.setAttribute("aria-label", name);
    const timer = phone.upkeep?.record(id)?.conversation?.timer ?? null;
    this.#head.show([name, group?.members, phone.desktop, timer], () => [h("h1", { class: "one-line" }, bdi(name)), timer === null ? group !== null && h("p", { class: "count one-line" }, devices(group.members, desktopName(phone.desktop))) : timerNote(timer)]);
    this.#foot.update(group);
    if (phone.messagesOf === id) this.#showMessages(group);
  }

  left(): void {
    this.#list.close();
    this.#player.stop();
    this.phone.textListeners.delete(this.#handleTextPart);
    this.phone.transfers?.listeners.delete(this.#showTransfers);
    cancelAnimationFrame(this.#frame);
  }

  #showMessages(group: Group | null): void {
    const { phone, id } = this;
    this.#findNew(group);
    this.#speak();
    const texts = phone.texts.filter((text) => text.group === id);
    const lines = phone.upkeep?.record(id)?.conversation?.lines ?? [];
    const rows = withAlbums(withLines(buildConversation(phone.messages, texts, this.#firstNew), lines), (message) => isFromHere(message, phone));
    this.#dropStale();
    this.#empty.element.hidden = rows.length > 0;
    this.#list.element.hidden = rows.length === 0;
    const desktop = desktopName(phone.desktop);
    const about = group !== null && group.members === 1 ? "page-empty-new" : "page-empty";
    this.#empty.show([desktop, about], () => [h("h2", {}, t("empty-group")), h("p", { class: "hint" }, t(about, { desktop }))]);
    const { status } = phone.view;
    const isReached = status?.isConnected === true && status.trouble === null;
    const isStuck = !phone.isOnline || (status?.trouble ?? null) !== null || group?.trouble === "notConnected";
    this.#conditions = { isReached, isStuck, isOpen: group !== null && group.trouble !== "ended" };
    const stated = rows.map((row) => ({ ...row, state: `${row.state}${this.#conditionsOf(row)}` }));
    const shown = `${desktop} ${stated.map((row) => row.id + row.state).join()}`;
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.#list.show(stated);
  }

  /** Nothing that is open, playing or in memory may outlast its message. */
  #dropStale(): void {
    const { messages, upkeep } = this.phone;
    const offered = new Set(messages.flatMap(({ files }) => files?.transfer ?? []));
    closeStaleSheets(messages);
    closeStaleDialogs(offered);
    if (this.#player.transfer !== null && !offered.has(this.#player.transfer)) this.#player.stop();
    this.#wholeTexts.update(messages, upkeep?.generation(this.id) ?? "");
  }

  /** What a row depends on beside its own state. */
  #conditionsOf(row: ConversationRow | LineRow): string {
    if (!("message" in row)) return "";
    const { isReached, isStuck, isOpen } = this.#conditions;
    const gap = row.kept?.afterGap === true && [isReached, this.phone.upkeep?.generation(this.id)];
    const cut = row.kept?.cut === true && [isReached, this.#wholeTexts.get(row.kept.position)?.length];
    return [isOpen, gap, cut, stateOf(row, "")?.tone === "waiting" && isStuck].join();
  }

  /** Tells who can't see it that something has come. */
  #speak(): void {
    const { messages } = this.phone;
    const before = this.#toldUpTo;
    this.#toldUpTo = messages.length === 0 ? before : Math.max(before ?? 0, messages.at(-1)?.position ?? 0);
    const fresh = before === null ? [] : messages.filter((one) => one.position > before && isNews(one));
    const [first] = fresh;
    const told = this.#told;
    // The text must not outlast its message.
    if (told !== null && !messages.some(({ position, text }) => position === told.position && text === told.text)) [this.#spoken.textContent, this.#told] = ["", null];
    if (first === undefined) return;
    this.#told = first;
    this.#spoken.textContent = fresh.length === 1 ? t("message-spoken", { name: cleanName(first.author), text: first.text ?? t("message-unknown") }) : t("messages-spoken", { count: fresh.length });
  }

  /** Once, when the first messages are there. */
  #findNew(group: Group | null): void {
    const { messages } = this.phone;
    if (this.#isOpened || messages.length === 0) return;
    this.#isOpened = true;
    const unread = group === null ? 0 : this.phone.unread(group);
    if (unread === 0) return;
    const before = messages.filter(({ own }) => !own).at(-unread - 1)?.position ?? 0;
    const views = buildConversation(messages, [], null).map(({ message }) => message);
    this.#firstNew = firstNewAfter(views, before)?.position ?? null;
  }

  #draw(row: ConversationRow | LineRow, place: number, count: number): HTMLElement {
    if (!("message" in row)) return lineRow(row, place, count);
    const { kept } = row;
    // What isn't here is asked for when somebody comes near it.
    if (kept?.afterGap === true) this.phone.askOlder(kept.group, kept.position);
    if (kept !== null && kept.files === undefined && this.#conditions.isReached) this.#wholeTexts.fetch(kept);
    const context: RowContext = {
      ...this.#conditions,
      phone: this.phone,
      player: this.#player,
      wholeTexts: this.#wholeTexts,
      expanded: this.#expanded,
      ongrow: () => this.#list.refresh(),
      compose: (as, position) => {
        closeDialogs();
        this.#foot.aim(as, position);
      },
    };
    return messageRow(row, place, count, context);
  }

  #handlePlace(row: ConversationRow | LineRow, isAtEnd: boolean): void {
    this.#player.keepInDocument();
    this.#jump.hidden = isAtEnd;
    if (document.visibilityState !== "visible") return;
    const last = this.phone.messages.at(-1)?.position ?? 0;
    this.phone.markRead(this.id, Math.min("message" in row ? (row.album?.at(-1) ?? row).message.position : row.after, last));
  }
}

function timerNote(seconds: number): HTMLElement {
  const span = timerText(seconds);
  return h("p", { class: "state timer", test: "timer" }, sign("timer", "small"), h("span", { "aria-hidden": "true" }, span), spoken(t("timer-state", { time: span })));
}
