// The banner above the groups and a conversation: a share that waits, the offer of notifications, or
// the advice to keep the page.

import { t } from "../../../src/text";
import { button, type Child, h, iconButton, Part, type Screen } from "../dom";
import type { Notifications } from "../notifications/notifications";
import { openDialog } from "../parts/dialog";
import { sign } from "../parts/signs";
import { needsWayBack, noteWayBackKnown, wayBack } from "../parts/way_back";
import type { Phone } from "../phone";

/** `screen`, with the banner at the end of its header. */
export function withBanner(phone: Phone, screen: Screen): Screen {
  const banner = new Part(h("div", {}));
  screen.element.querySelector("header")?.append(banner.element);
  const update = (): void => {
    const { shares, notifications } = phone;
    if (shares.newest !== null) banner.show("share", () => waitingShare(phone));
    else if (notifications !== null && isOffered(phone, notifications))
      banner.show("offer", () => offer(phone, notifications));
    else if (needsWayBack()) banner.show("keep", () => keepPage(update));
    else banner.show(null, () => null);
    screen.update();
  };
  return {
    element: screen.element,
    update,
    left: () => screen.left?.(),
    ...(screen.shown && { shown: () => screen.shown?.() }),
  };
}

function isOffered(phone: Phone, { canTurnOn, state, record }: Notifications): boolean {
  if (record.isDeclined || record.status?.ntfy === true) return false;
  return canTurnOn || (state === "needsHomeScreen" && phone.groups !== null);
}

function offer(phone: Phone, notifications: Notifications): HTMLElement {
  const accept = (): void => {
    notifications.turnOn();
    // That screen shows the result, or what is in the way.
    phone.go({ is: "phone" });
  };
  return line("notifications-offer", t("page-notify-offer"), [
    button("", t("page-notify-offer.accept"), "offer-on", accept),
    iconButton(sign("close"), t("close"), "offer-dismiss", () => notifications.turnOff()),
  ]);
}

function keepPage(onread: () => void): HTMLElement {
  const dismiss = (): void => {
    noteWayBackKnown();
    onread();
  };
  const explain = (): void => openDialog("way-back", t("page-keep"), wayBack()).addEventListener("close", dismiss);
  return line("keep-page", t("page-keep"), [
    button("", t("page-keep.how"), "keep-how", explain),
    iconButton(sign("close"), t("close"), "keep-dismiss", dismiss),
  ]);
}

function waitingShare(phone: Phone): HTMLElement {
  const open = button("", t("page-incoming.open"), "share-open", () => phone.go({ is: "share" }));
  return line("share-waiting", t("page-incoming.waiting"), open);
}

function line(test: string, text: string, buttons: Child): HTMLElement {
  return h("div", { class: "told banner", test }, h("p", {}, text), buttons);
}
