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
    this.#show(event.clientX, event.clientY, items);
  }

  /** Shows `items` at the button that opens them, which a key may have pressed. */
  openAt(button: HTMLElement, items: MenuItem[]): void {
    const { left, top } = button.getBoundingClientRect();
    this.#show(left, top, items);
  }

  #show(x: number, y: number, items: MenuItem[]): void {
    if (this.shown === null) this.#opener = document.activeElement;
    this.shown = items.length === 0 ? null : { x, y, items };
  }

  /** Closes the menu and gives the focus back. */
  close(): void {
    if (this.shown === null) return;
    this.shown = null;
    if (this.#opener instanceof HTMLElement) this.#opener.focus({ preventScroll: true });
  }
}

export const contextMenu = new ContextMenu();
