// The upgrade of a group's data from an earlier release, which runs while the app starts.

import type { AppView } from "./bindings";

/** The app adds this field to the view's JSON while an upgrade runs. */
export type ViewWithUpgrade = AppView & { upgradePercent?: number };

/** How far the upgrade is, or null if none runs. */
export function upgradePercent(view: ViewWithUpgrade | null): number | null {
  return view?.upgradePercent ?? null;
}
