// What the phone stores about notifications. It is one record, which is erased with the link.

import { done, type Stores, type Transact } from "../shell/database";
import type { NotificationStatus, Privacy, Subscription } from "./feed";

const KEY = "notifications";

export type VapidKeys = Pick<Subscription, "vapidSecret" | "vapidPublic">;

export interface NotificationRecord {
  /** Null while notifications are off. */
  keys: VapidKeys | null;
  show: Privacy;
  muted: string[];
  /** Whether the user has turned notifications off, or dismissed their offer. */
  isDeclined: boolean;
  /** What the computer reported last. */
  status: NotificationStatus | null;
  /** The position that was last reported as seen, by group. */
  seen: ReadonlyMap<string, number>;
}

export const DEFAULT_RECORD: NotificationRecord = {
  keys: null,
  show: "names",
  muted: [],
  isDeclined: false,
  status: null,
  seen: new Map(),
};

export class NotificationStore {
  constructor(private readonly transact: Transact) {}

  read(): Promise<NotificationRecord> {
    return this.transact(["single"], "readonly", read);
  }

  update(fields: Partial<NotificationRecord>): Promise<void> {
    return this.transact(["single"], "readwrite", (of) => updateNotifications(of, fields));
  }
}

/** Stores nothing once the link has ended. */
export async function updateNotifications(of: Stores, fields: Partial<NotificationRecord>): Promise<void> {
  if ((await done(of("single").count("link"))) === 0) return;
  await done(of("single").put({ ...(await read(of)), ...fields }, KEY));
}

async function read(of: Stores): Promise<NotificationRecord> {
  return { ...DEFAULT_RECORD, ...(await done<NotificationRecord | undefined>(of("single").get(KEY))) };
}
