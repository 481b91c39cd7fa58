// The times after which messages can disappear. Pure.

import { formatUnit, t } from "../text";

const UNITS = [
  ["week", 604_800],
  ["day", 86_400],
  ["hour", 3600],
  ["minute", 60],
  ["second", 1],
] as const;

const OFFERED_SECONDS = [30, 300, 3600, 8 * 3600, 86_400, 604_800, 4 * 604_800];

/** The timers to choose from, with the present one, which the command line may have set. */
export function timerChoices(present: number | null): (number | null)[] {
  const all = new Set([...OFFERED_SECONDS, ...(present === null ? [] : [present])]);
  return [null, ...[...all].sort((one, other) => other - one)];
}

/** A timer in the largest unit that states it exactly. */
export function timerText(seconds: number | null): string {
  if (seconds === null) return t("timer-off");
  const [unit, length] = UNITS.find(([, length]) => seconds % length === 0) ?? UNITS[4];
  return formatUnit(seconds / length, unit);
}
