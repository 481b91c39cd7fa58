// The devices that a group's files and links came from. Pure.

import type { IndexEntry } from "../bindings";
import { cleanName } from "../names";
import { t } from "../text";

type Authored = Pick<IndexEntry, "own" | "via" | "authorId" | "authorName">;

export interface Device {
  key: string;
  label: string;
  isPhone: boolean;
}

export class Devices {
  /** In alphabetical order. */
  readonly all: Device[];
  readonly #byAuthor = new Map<string, Device>();

  /**
   * Devices are told apart by their present names, so that a computer that was renamed, or that
   * joined again under a new id, is listed once. `items` are newest first.
   */
  constructor(items: Authored[], members: { id: string; name: string }[]) {
    const names = new Map(members.map(({ id, name }) => [id, name]));
    const byKey = new Map<string, Device>();
    const longLabels = new Map<Device, string>();
    for (const item of items) {
      if (this.#byAuthor.has(authorKey(item))) continue;
      const { own, via, authorId, authorName } = item;
      if (!names.has(authorId)) names.set(authorId, authorName);
      const computer = cleanName(names.get(authorId) ?? authorName);
      const key = JSON.stringify([own ? null : computer, via]);
      const label = via === null ? (own ? t("this-device") : computer) : cleanName(via);
      const device = byKey.get(key) ?? { key, label, isPhone: via !== null };
      byKey.set(key, device);
      this.#byAuthor.set(authorKey(item), device);
      if (device.isPhone) longLabels.set(device, t("files-from-phone", { phone: label, computer }));
    }
    this.all = [...byKey.values()];
    const labels = this.all.map(({ label }) => label);
    for (const [phone, longLabel] of longLabels)
      if (labels.indexOf(phone.label) !== labels.lastIndexOf(phone.label)) phone.label = longLabel;
    this.all.sort((one, other) => one.label.localeCompare(other.label));
  }

  of(item: Authored): Device | undefined {
    return this.#byAuthor.get(authorKey(item));
  }
}

function authorKey({ authorId, via }: Authored): string {
  return via === null ? authorId : `${authorId} ${via}`;
}
