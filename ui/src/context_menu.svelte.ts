// The window's one context menu. Text fields keep the system's, which can paste and spell-check.

export interface MenuItem {
  /** Names the item for tests. */
  id: string;
  label: string;
  isDangerous?: boolean;
  run: () => void;
}

class ContextMenu {
  shown = $state.raw<{ x: number; y: number; items: MenuItem[] } | null>(null);
  #opener: Element | null = null;

  /** Shows `items` at the pointer, in place of the web view's own menu. */
  open(event: MouseEvent, items: MenuItem[]): void {
    event.preventDefault();
    if (this.shown === null) this.#opener = document.activeElement;
    this.shown = items.length === 0 ? null : { x: event.clientX, y: event.clientY, items };
  }

  /** Closes the menu and gives the focus back. */
  close(): void {
    if (this.shown === null) return;
    this.shown = null;
    if (this.#opener instanceof HTMLElement) this.#opener.focus({ preventScroll: true });
  }
}

export const contextMenu = new ContextMenu();
