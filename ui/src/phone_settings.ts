// The phones' HTTPS address and notifications: who uses them, and the words about them. Pure.

import type { AppView, PhoneNotifications, PhoneSettingsView, PhoneView } from "./bindings";
import { t } from "./text";

const NTFY_SERVER = "https://ntfy.sh";
/** Crockford's base 32, which avoids letters that look alike: the topic is typed on a phone. */
const TOPIC_ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";
/** Each character carries five bits. */
export const TOPIC_LENGTH = 16;

const troubleKeys: Record<string, string> = {
  gone: "phone-notify-gone",
  hostNotAllowed: "phone-notify-not-allowed",
  rateLimited: "phone-notify-rate-limited",
  unreachable: "phone-notify-unreachable",
};

export function phoneSettings(view: AppView | null): PhoneSettingsView {
  return view?.phoneSettings ?? { httpsAddress: null, pushHosts: [], notifications: [] };
}

export function notificationsOf(settings: PhoneSettingsView, phone: string): PhoneNotifications {
  return settings.notifications.find((one) => one.phone === phone) ?? { phone, push: false, ntfy: null, trouble: null };
}

/** The phones that stop working if `address` does. */
export function phonesAt(address: string | null, phones: readonly PhoneView[]): PhoneView[] {
  if (address === null) return [];
  const { hostname } = new URL(address);
  return phones.filter(({ server, addressGone }) => server === hostname && addressGone === null);
}

export function notificationsSummary({ push, ntfy, trouble }: PhoneNotifications): string {
  if (trouble !== null) return t("phone-notify-failing");
  return t(push || ntfy !== null ? "phone-notify-on" : "phone-notify-off");
}

export function notificationTroubleSentence(trouble: string): string {
  return t(troubleKeys[trouble] ?? "phone-notify-refused");
}

/** The URL of a topic made from `random`, on the server that `typed` names or else the public one. */
export function ntfyTopicUrl(typed: string, random: Uint8Array): string {
  const server = typed.trim().replace(/([^:/])\/[^/]*$/, "$1") || NTFY_SERVER;
  const topic = Array.from(random, (byte) => TOPIC_ALPHABET.charAt(byte % TOPIC_ALPHABET.length)).join("");
  return `${server}/${topic.replace(/.{4}(?=.)/g, "$&-")}`;
}
