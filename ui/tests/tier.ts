// Test tiers. `make test` runs the gate; SEALPOST_TEST_TIER=full (`make test-full`) runs everything.

import { it } from "vitest";

export const isFullTier = process.env["SEALPOST_TEST_TIER"] === "full";

const ignore = (): void => undefined;

/**
 * Like `it`, for a test of the full tier. The gate doesn't register it, so it isn't reported as
 * skipped. Vitest fails a `describe` without tests, so each one keeps at least one plain `it`.
 */
export const itFull: Pick<typeof it, "each"> & ((title: string, test: () => Promise<void>) => void) = isFullTier
  ? it
  : Object.assign(ignore, { each: () => ignore });
