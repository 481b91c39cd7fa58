// The choice to keep each file only once, as the app's state reports it. Pure.

import type { AppView } from "../bindings";

/** The app's state as the window receives it. */
export type ViewWithKeepOnce = AppView & { keepOnce?: boolean; keepOnceOffer?: number };

/** The user's choice; null until it is made. */
export function keepOnceChoice(view: ViewWithKeepOnce | null): boolean | null {
  return view?.keepOnce ?? null;
}

/** How many bytes could be freed, while the user should be asked for the choice. */
export function keepOnceOffer(view: ViewWithKeepOnce | null): number | null {
  return view?.keepOnceOffer ?? null;
}
