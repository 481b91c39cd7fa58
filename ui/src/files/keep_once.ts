// The choice to keep each file only once, as the app's state reports it. Pure.

import type { AppView } from "../bindings";

/** The user's choice; null until it is made. */
export function keepOnceChoice(view: AppView | null): boolean | null {
  return view?.keepOnce ?? null;
}

/** How many bytes could be freed, while the user should be asked for the choice. */
export function keepOnceOffer(view: AppView | null): number | null {
  return view?.keepOnceOffer ?? null;
}
