// Why a relay doesn't take a message or a device, and what to do about it.

import type { RelayRejection } from "./bindings/RelayRejection";
import { nameForm } from "./history";
import { cleanName } from "./names";
import { t } from "./text";

const rejectionKeys: Record<RelayRejection, string> = {
  byteQuota: "rejection-byte-quota",
  deviceQuota: "rejection-device-quota",
  inboxFull: "rejection-inbox-full",
  notRegistered: "rejection-not-registered",
  rateLimited: "rejection-rate-limited",
  relayFull: "rejection-relay-full",
  tokenUnknown: "rejection-token-unknown",
  unavailable: "rejection-unavailable",
};

/** The cause in one line. `recipient` is null for this device, and empty if its name is unknown. */
export function rejectionText(rejection: RelayRejection, recipient: string | null): string {
  const name = cleanName(recipient ?? "");
  return t(rejectionKeys[rejection], { name, whom: nameForm(name, recipient === null) });
}

export function rejectionAction(rejection: RelayRejection): string {
  return t(`${rejectionKeys[rejection]}.action`);
}
