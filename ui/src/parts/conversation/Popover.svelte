<!-- A small modal dialog above or below what opened it. Escape or a click beside it closes it, and
     the focus goes back. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  interface Props {
    label: string;
    /** What it belongs to, in the window's coordinates. */
    at: DOMRect;
    onclose: () => void;
    children: Snippet<[close: () => void]>;
  }
  const { label, at, onclose, children }: Props = $props();

  const MARGIN_PX = 6;
  let dialog: HTMLDialogElement | undefined = $state();

  $effect(() => {
    const element = dialog;
    if (element === undefined) return;
    // A narrow window hides whole columns. A modal dialog inside one would block the page unseen.
    document.body.append(element);
    element.showModal();
    const observer = new ResizeObserver(place);
    observer.observe(element);
    return () => {
      observer.disconnect();
      element.remove();
    };
  });

  function place(): void {
    if (dialog === undefined) return;
    const { offsetWidth: width, offsetHeight: height } = dialog;
    const within = (start: number, size: number, room: number): string =>
      `${Math.max(MARGIN_PX, Math.min(start, room - size - MARGIN_PX))}px`;
    const above = at.top - height - MARGIN_PX;
    dialog.style.left = within(at.left + (at.width - width) / 2, width, innerWidth);
    dialog.style.top = within(above >= MARGIN_PX ? above : at.bottom + MARGIN_PX, height, innerHeight);
  }

  /** Closes at once, so that the page behind can take the focus. */
  function close(): void {
    dialog?.close();
    onclose();
  }
</script>

<svelte:window onresize={place} />

<!-- Svelte removes this wrapper, which stays where the dialog was declared. -->
<div hidden>
  <dialog
    bind:this={dialog}
    aria-label={label}
    {onclose}
    onclick={(event) => event.target === dialog && close()}
    data-testid="popover"
  >
    {@render children(close)}
  </dialog>
</div>

<style>
  dialog {
    inset: 0 auto auto 0;
    width: max-content;
    max-width: calc(100vw - 0.75rem);
    max-height: none;
    margin: 0;
    padding: 0;
    overflow: visible;
    border: 1px solid var(--edge);
    border-radius: var(--radius);
    background: var(--lift);
    color: var(--ink);
    box-shadow: var(--shadow);
  }

  dialog::backdrop {
    background: none;
  }
</style>
