import { describe, expect, it } from "vitest";
import {
  notificationsOf,
  notificationsSummary,
  notificationTroubleSentence,
  ntfyTopicUrl,
  phoneSettings,
  TOPIC_LENGTH,
} from "./phone_settings";

describe("a suggested ntfy topic", () => {
  const random = Uint8Array.from({ length: TOPIC_LENGTH }, (_, index) => index * 17);

  it.each([
    ["", "https://ntfy.sh"],
    [" https://ntfy.example.org ", "https://ntfy.example.org"],
    ["http://nas:8080/", "http://nas:8080"],
    ["https://ntfy.example.org/old-topic", "https://ntfy.example.org"],
  ])("stays on the server in %j", (typed, server) => {
    expect(ntfyTopicUrl(typed, random)).toBe(`${server}/0h2k-4n6q-8sav-cxez`);
  });

  it("carries 80 bits", () => {
    const topics = Array.from({ length: 256 }, (_, byte) => ntfyTopicUrl("", Uint8Array.of(byte)));
    expect(Math.log2(new Set(topics).size) * TOPIC_LENGTH).toBe(80);
  });
});

describe("a phone's notifications", () => {
  const off = notificationsOf(phoneSettings(null), "moto");

  it.each([
    [{}, "Notifications are off"],
    [{ push: true }, "Notifications are on"],
    [{ ntfy: "https://ntfy.sh/a" }, "Notifications are on"],
    [{ push: true, trouble: "refused" }, "Notifications need attention"],
  ])("are summarised for %j", (change, summary) => {
    expect(notificationsSummary({ ...off, ...change })).toBe(summary);
  });

  it("have a sentence for each failure", () => {
    const troubles = ["gone", "hostNotAllowed", "rateLimited", "refused", "unreachable"];
    expect(new Set(troubles.map(notificationTroubleSentence)).size).toBe(troubles.length);
  });
});
