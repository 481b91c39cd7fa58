import { tick } from "svelte";

/** Focuses `element` if the control that had the focus is gone once the page is redrawn. */
export function catchFocus(element: HTMLElement | undefined): void {
  void tick().then(() => {
    if (document.activeElement === document.body) element?.focus({ preventScroll: true });
  });
}
