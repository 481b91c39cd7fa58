import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { LinkStatus } from "../link/step";
import { EMPTY_VIEW } from "../shell/view";
import type { ConversationStore, GroupRecord } from "./store";
import { Upkeep } from "./upkeep";

const HOUR_MS = 3_600_000;
const COMPUTER_MS = Date.UTC(2030, 0, 1);
const CONNECTED = { isConnected: true, trouble: null } as LinkStatus;

beforeEach(() => void vi.useFakeTimers({ now: COMPUTER_MS + 2 * HOUR_MS }));
afterEach(() => void vi.useRealTimers());

function record(group: string, expiresAt: number): GroupRecord {
  return { group, conversation: null, from: 0, checked: null, unlisted: [], expiresAt, declined: null };
}

it("expires by the computer's clock when its first answer arrives while the store is read", async () => {
  const expire = vi.fn();
  const records = [record("due", COMPUTER_MS - 1), record("not due", COMPUTER_MS + HOUR_MS)];
  const store = { records: async () => records, changes: async () => [], expire };
  const upkeep = new Upkeep(store as unknown as ConversationStore, vi.fn(), vi.fn());

  const running = upkeep.run([]);
  upkeep.handleView({ ...EMPTY_VIEW, status: CONNECTED, clockAheadMs: 2 * HOUR_MS });
  await running;

  expect(expire.mock.calls).toEqual([["due", COMPUTER_MS]]);
});
