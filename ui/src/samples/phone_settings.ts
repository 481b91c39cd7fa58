// The sample app's HTTPS address for phones, and their notifications.

import type { PhoneNotifications, PhoneSettingsView } from "../bindings";
import { notificationsOf, phoneSettings } from "../phone_settings";
import type { Args, SampleState } from "./app";

type Command = "set_phone_address" | "set_phone_ntfy" | "set_push_hosts" | "test_phone_notification";

export const HTTPS_HOST = "home.example.org";
const PUSH_HOSTS = ["fcm.googleapis.com", "*.push.apple.com", "*.push.services.mozilla.com", "*.notify.windows.com"];

/** The settings of a scene such as `phones:https`. */
export function samplePhoneSettings(scene: string | undefined): PhoneSettingsView {
  if (scene !== "https") return { httpsAddress: null, pushHosts: PUSH_HOSTS, notifications: [] };
  const notifications = [
    { phone: "moto", push: true, ntfy: null, trouble: null },
    { phone: "fair", push: true, ntfy: null, trouble: "hostNotAllowed" },
  ];
  return { httpsAddress: `https://${HTTPS_HOST}`, pushHosts: PUSH_HOSTS, notifications };
}

export function phoneSettingsCommands(app: SampleState): Record<Command, (args: Args) => void> {
  function change(to: Partial<PhoneSettingsView>): void {
    app.set({ phoneSettings: { ...phoneSettings(app.view), ...to } });
  }

  function changePhone(phone: string, to: Partial<PhoneNotifications>): void {
    const settings = phoneSettings(app.view);
    const others = settings.notifications.filter((one) => one.phone !== phone);
    change({ notifications: [...others, { ...notificationsOf(settings, phone), ...to }] });
  }

  return {
    set_phone_address({ url }) {
      change({ httpsAddress: typeof url === "string" ? url.replace(/^(https:\/\/)?/, "https://") : null });
    },
    set_push_hosts({ hosts }) {
      change({ pushHosts: (hosts as string[] | null) ?? PUSH_HOSTS });
    },
    set_phone_ntfy({ phone, url }) {
      changePhone(String(phone), { ntfy: url as string | null });
    },
    test_phone_notification({ phone }) {
      changePhone(String(phone), { trouble: null });
    },
  };
}
