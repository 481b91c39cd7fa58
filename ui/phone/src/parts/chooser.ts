// The button that shows who gets a message, and the sheet in which the user changes that.

import { cleanName } from "../../../src/names";
import { t } from "../../../src/text";
import { type Audience, type Choice, chosenAudience, toggled } from "../addressing/audience";
import type { Address, Addressee, Device } from "../addressing/feed";
import { labelText, problemText } from "../addressing/words";
import { bdi, button, type Child, h, Part, type Props } from "../dom";
import type { Phone } from "../phone";
import type { OwnText } from "../shell/delivered";
import { desktopName } from "../words";
import { followWhileOpen, openDialog } from "./dialog";
import { type Sign, sign } from "./signs";

/** The button counts a longer choice, so that no name is cut off unnoticed. */
const NAMES_SHOWN = 3;

/** The owner of a choice. */
export interface Addresser {
  phone: Phone;
  group: string;
  /** Called whenever the audience or the group's devices may have changed. */
  listeners: Set<() => void>;
  audience(): Audience;
  choose(choice: Choice): void;
}

export class Chooser {
  readonly element = h("div", { class: "chooser" });
  readonly #button = new Part(h("div", {}));
  readonly #problem = new Part(h("div", { role: "status" }));

  constructor(private readonly addresser: Addresser) {
    this.element.append(this.#button.element, this.#problem.element);
  }

  update(): void {
    const { phone, group } = this.addresser;
    const { address, problem, isFixed } = this.addresser.audience();
    this.element.hidden = address === undefined && phone.devices(group).length <= 1;
    this.#button.show([address?.names, isFixed, problem?.is], () => {
      const chip = h(
        "span",
        { class: `chip${address === undefined ? "" : " some"}${problem === null ? "" : " blocked"}` },
        sign(address === undefined ? "everyone" : "addressed", "small"),
        h("span", { class: "names" }, chipText(address)),
        !isFixed && sign("expand", "small"),
      );
      if (isFixed) return h("p", { class: "to", test: "to" }, chip);
      const props = { type: "button", class: "bare to", "aria-haspopup": "dialog", test: "to" };
      return h("button", { ...props, onclick: () => openChoices(this.addresser) }, chip);
    });
    this.#problem.show(
      problem,
      () => problem && h("p", { class: "problem", test: "to-problem" }, problemText(problem)),
    );
  }
}

function chipText(address: Address | undefined): string {
  if (address === undefined) return t("page-to.everyone");
  const count = address.chosen?.length;
  if (count === 0) return t("page-to.undecided");
  return count !== undefined && count > NAMES_SHOWN ? t("page-to.count", { count }) : labelText(address.names);
}

/** "To Desk" above a message; nothing for one that is for everyone. */
export function addressLabel(names: readonly string[] | undefined): Child {
  return (
    names !== undefined &&
    h("p", { class: "addressees", test: "addressees" }, sign("addressed", "small"), labelText(names))
  );
}

/** Asks who gets an addressed text that has failed. Its devices may be the cause, or went with its original. */
export function openResending(phone: Phone, text: OwnText): void {
  let choice: Choice = text.address?.chosen ?? [];
  const addresser: Addresser = {
    phone,
    group: text.group,
    listeners: new Set(),
    audience: () => chosenAudience(choice, phone.devices(text.group)),
    choose: (chosen) => {
      choice = chosen;
      addresser.listeners.forEach((listener) => listener());
    },
  };
  openChoices(addresser, () => void phone.rewrite(text, addresser.audience().address));
}

/** Each tap applies at once, so closing the sheet in any way keeps what it showed. */
function openChoices(addresser: Addresser, send?: () => void): void {
  const { phone, group } = addresser;
  const title = t("page-to-sheet");
  const list = new Part(h("div", { class: "entries", role: "group", "aria-label": title }));
  const finish = button("wide primary", t(send ? "send" : "page-to-sheet.done"), "devices-done", () => {
    dialog.close();
    send?.();
  });
  const readers = t("page-to-sheet.readers", { desktop: desktopName(phone.desktop) });
  const dialog = openDialog(
    "devices",
    title,
    list.element,
    h("p", { class: "hint", test: "readers" }, readers),
    finish,
  );
  followWhileOpen(dialog, addresser.listeners, () => {
    const [{ address, problem, isFixed }, devices] = [addresser.audience(), phone.devices(group)];
    // Another tab has begun a reply.
    if (isFixed) return dialog.close();
    finish.disabled = problem !== null;
    list.show([address?.chosen, devices], () => options(address?.chosen, devices, addresser));
  });
}

function options(choice: Choice, devices: readonly Device[], addresser: Addresser): Child {
  const checkbox = ({ id, isOutdated }: Device): Props => {
    const checked = choice?.some((one) => one.id === id) === true;
    const onchange = (): void => addresser.choose(toggled(choice, id, devices));
    return { type: "checkbox", checked, disabled: isOutdated === true && !checked, test: `device-${id}`, onchange };
  };
  const isGone = ({ id }: Addressee): boolean => !devices.some((device) => device.id === id);
  const everyone = { type: "radio", checked: choice === undefined, test: "everyone" };
  return [
    option("everyone", t("page-to-sheet.everyone"), t("page-to-sheet.group"), {
      ...everyone,
      onchange: () => addresser.choose(undefined),
    }),
    (choice ?? []).filter(isGone).map((one) => option("failed", one.name, t("page-to-device.gone"), checkbox(one))),
    devices.map((one) => option(one.computer === undefined ? "kept" : "phone", one.name, about(one), checkbox(one))),
  ];
}

function option(icon: Sign, name: string, hint: string, input: Props): HTMLElement {
  const words = h("span", { class: "named" }, bdi(cleanName(name)), h("span", { class: "hint" }, hint));
  const props = { class: `check${icon === "failed" ? " gone" : ""}${input["disabled"] ? " unavailable" : ""}` };
  return h("label", { ...props, test: "option" }, sign(icon), words, h("input", input));
}

function about({ name, computer, isOutdated }: Device): string {
  if (isOutdated) return t("page-to-device.outdated", { computer: cleanName(computer ?? name) });
  return computer === undefined ? t("page-to-device") : t("page-to-device.phone", { computer: cleanName(computer) });
}
