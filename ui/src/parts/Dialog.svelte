<!-- A window in the window: named, closed by Escape, and the focus goes back by itself. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    onclose: () => void;
    testid?: string;
    /** Whether it holds more than a few lines. */
    isWide?: boolean;
    /** Whether it takes the whole window. */
    isFull?: boolean;
    /** Whether a click beside it leaves it open, because its content can't be shown again. */
    isKept?: boolean;
    children: Snippet;
  }
  const { title, onclose, testid, isWide = false, isFull = false, isKept = false, children }: Props = $props();

  const id = $props.id();
  const desk = useDesk();
  const spokenBefore = desk.spoken;
  let hasSpoken = $state(false);
  let dialog: HTMLDialogElement | undefined = $state();
  /** Whoever took it away knows, and may have put another one in its place. */
  let isGone = false;

  $effect(() => {
    const element = dialog;
    if (element === undefined) return;
    // A narrow window hides whole columns. A modal dialog inside one would block the page unseen.
    document.body.append(element);
    element.showModal();
    return () => {
      isGone = true;
      element.close();
      element.remove();
    };
  });

  $effect(() => {
    if (desk.spoken !== spokenBefore) hasSpoken = true;
  });

  function handleClose(): void {
    if (!isGone) onclose();
  }

  function handleClick(event: MouseEvent): void {
    if (event.target === dialog && !isKept) onclose();
  }
</script>

<!-- Svelte removes this wrapper, which stays where the dialog was declared. -->
<div hidden>
  <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
  <dialog bind:this={dialog} class={{ wide: isWide, full: isFull }} data-testid={testid} aria-labelledby="{id}-title" onclose={handleClose} onclick={handleClick}>
    <div class="inner">
      <header>
        <h2 id="{id}-title">{title}</h2>
        <button type="button" class="icon-button" aria-label={t("close")} onclick={onclose} data-testid="close-dialog"><Icon name="close" /></button>
      </header>
      {@render children()}
    </div>
    <!-- What lies behind a dialog is not spoken, the window's own region included. -->
    <div class="visually-hidden" aria-live="polite" data-testid="spoken-in-dialog">{hasSpoken ? desk.spoken : ""}</div>
    <div class="shade"></div>
    <div class="end"></div>
  </dialog>
</div>

<style>
  dialog {
    width: min(32rem, calc(100vw - 2rem));
    max-height: calc(100vh - 2rem);
    padding: 0;
    /* What is brought into sight stays clear of the title and the buttons that stick to the edges. */
    scroll-padding-block: 4.5rem;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--sheet);
    color: var(--ink);
    box-shadow: var(--shadow);
  }

  .wide {
    width: min(46rem, calc(100vw - 2rem));
  }

  .full {
    width: calc(100vw - 2rem);
    max-width: none;
  }

  .full .inner {
    min-height: calc(100vh - 2rem - 2px);
  }

  dialog::backdrop {
    background: var(--veil);
  }

  /* Not a grid: what sticks to an edge is held by the whole. */
  .inner {
    display: flex;
    flex-direction: column;
    gap: 1rem;
    padding: 1.25rem;
  }

  /* Says that there is more below, until the end has come and covers it. */
  .shade,
  .end {
    height: 0.75rem;
    margin-top: -0.75rem;
    pointer-events: none;
  }

  .shade {
    position: sticky;
    bottom: 0;
    background: linear-gradient(transparent, var(--edge));
  }

  .end {
    position: relative;
    background: var(--sheet);
  }

  header {
    position: sticky;
    top: 0;
    z-index: 1;
    margin: -1.25rem 0 -0.5rem;
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1rem;
    padding: 1rem 0 0.5rem;
    background: var(--sheet);
  }
</style>
