// The notification settings on "This phone".

import { cleanName } from "../../../src/names";
import { answerSentences } from "../../../src/service_answers";
import { t } from "../../../src/text";
import { bdi, button, type Child, h, Part } from "../dom";
import { ntfyLink, type Privacy } from "../notifications/feed";
import type { Note, Notifications, NotificationState } from "../notifications/notifications";
import type { Phone } from "../phone";
import { desktopName } from "../words";

const stateKeys: Record<NotificationState, string> = {
  denied: "page-notify.denied",
  needsHomeScreen: "page-notify.home",
  needsHttps: "page-notify.https",
  off: "page-notify.off",
  on: "page-notify.on",
  pending: "page-notify.pending",
  unsupported: "page-notify.unsupported",
};

const noteKeys: Record<Note, string> = {
  accepted: "page-notify-test.accepted",
  browserFailed: "page-notify-failed.browser",
  gone: "page-notify-failed",
  hostNotAllowed: "page-notify-failed.unlisted",
  invalid: "page-notify-failed",
  notPermitted: "page-notify-failed.permission",
  notSubscribed: "page-notify-failed",
  rateLimited: "page-notify-failed.rate",
  refused: "page-notify-failed.refused",
  testing: "page-change-waiting",
  unreachable: "page-notify-failed.unreachable",
};

const privacyKeys: Record<Privacy, string> = { nothing: "notify-nothing", names: "notify-who", text: "notify-text" };

export class NotificationCard {
  readonly #about = h("p", { class: "hint" });
  readonly #privacy = new Part(h("div", { class: "fields" }));
  readonly #groups = new Part(h("fieldset", {}));
  readonly #buttons = new Part(h("div", { class: "fields" }));
  readonly #note = new Part(h("p", { role: "status", test: "notifications-note" }));
  readonly element = h(
    "section",
    { class: "card notifications", test: "notifications" },
    h("h2", {}, t("page-notify")),
    this.#about,
    [this.#privacy, this.#groups, this.#buttons, this.#note].map(({ element }) => element),
  );

  constructor(
    private readonly phone: Phone,
    private readonly notifications: Notifications,
  ) {}

  update(): void {
    const { notifications } = this;
    const { state, canTurnOn, record } = notifications;
    const desktop = desktopName(this.phone.desktop);
    const [isOn, hasNtfy] = [state === "on" || state === "pending", record.status?.ntfy === true];
    this.element.dataset["state"] = state;
    this.#about.textContent = t(hasNtfy && !isOn ? "page-notify.ntfy" : stateKeys[state], { desktop });
    this.#privacy.show([isOn, record.show], () => isOn && this.#privacyField(record.show));
    this.#showGroups(isOn);
    const link = navigator.userAgent.includes("Android") ? ntfyLink(record.status?.ntfyTopic ?? "") : null;
    this.#buttons.show([state, canTurnOn, hasNtfy, link], () => [
      state === "off" && this.#turnOnButton(canTurnOn),
      link !== null && h("a", { class: "button wide", href: link, test: "ntfy-link" }, t("page-notify-ntfy")),
      (isOn || hasNtfy) && button("wide", t("page-notify-test"), "notifications-test", () => notifications.test()),
      isOn && button("wide", t("page-notify-off"), "notifications-off", () => notifications.turnOff()),
    ]);
    const note = notifications.note ?? (isOn || hasNtfy ? record.status?.trouble : null) ?? null;
    const text =
      note === null || (note === "notPermitted" && state === "denied") ? null : t(noteKeys[note], { desktop });
    this.#note.element.classList.toggle("trouble", note !== "accepted" && note !== "testing");
    const answers = note === "testing" ? [] : answerSentences(record.status ?? {});
    const sentences = [text ?? "", ...answers].join(" ").trim();
    this.#note.show(sentences, () => sentences || null);
  }

  #turnOnButton(isReady: boolean): HTMLElement {
    const label = t(isReady ? "page-notify-on" : "page-attach-preparing");
    return Object.assign(
      button("wide primary", label, "notifications-on", () => this.notifications.turnOn()),
      { disabled: !isReady },
    );
  }

  #privacyField(show: Privacy): Child {
    const options = Object.entries(privacyKeys).map(([value, key]) =>
      h("option", { value, selected: value === show }, t(key)),
    );
    const select = h("select", { class: "select", test: "notifications-show" }, options);
    select.onchange = () => this.notifications.change({ show: select.value as Privacy });
    return [
      h("label", { class: "fields" }, h("span", { class: "what" }, t("notify-label")), select),
      h("p", { class: "hint" }, t(`${privacyKeys[show]}.about`)),
    ];
  }

  /** A tap doesn't rebuild the checkboxes, so that they keep the focus. */
  #showGroups(isOn: boolean): void {
    const groups = (isOn ? this.phone.groups?.groups : null) ?? [];
    const boxes = (): HTMLInputElement[] => [...this.#groups.element.querySelectorAll("input")];
    const onchange = (): void =>
      this.notifications.change({ muted: boxes().flatMap(({ checked, value }) => (checked ? [] : [value])) });
    const box = (value: string): HTMLElement => {
      const checked = !this.notifications.record.muted.includes(value);
      return h("input", { type: "checkbox", test: "notifications-group", value, checked, onchange });
    };
    // Another tab may have changed them while this one was hidden.
    this.#groups.show(
      [groups.map(({ id, name }) => [id, name]), document.hidden && this.notifications.record.muted],
      () => [
        groups.length > 0 && h("legend", { class: "what" }, t("page-notify.groups")),
        groups.map(({ id, name }) =>
          h("label", { class: "check" }, box(id), bdi(cleanName(name) || t("group-unnamed"))),
        ),
      ],
    );
  }
}
