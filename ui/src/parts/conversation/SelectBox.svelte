<!-- While messages are being selected, covers one of them, so that a click anywhere on it toggles it. -->
<script lang="ts">
  import type { MessageView } from "../../bindings";
  import { spokenText } from "../../content";
  import type { Selection } from "../../conversation/selection.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    message: MessageView;
    selection: Selection;
  }
  const { message, selection }: Props = $props();

  const LABEL_CHARACTERS = 80;
</script>

{#if selection.isActive}
  <button
    type="button"
    role="checkbox"
    aria-checked={selection.has(message)}
    aria-label={spokenText(message).slice(0, LABEL_CHARACTERS)}
    onclick={({ shiftKey }) => selection.toggle(message, shiftKey)}
    data-testid="select-message"
  >
    <span><Icon name="check" size="small" /></span>
  </button>
{/if}

<style>
  button {
    position: absolute;
    inset: 0;
    z-index: 1;
    width: 100%;
    padding: 0;
    border: 0;
    border-radius: inherit;
    background: none;
  }

  span {
    position: absolute;
    top: var(--check-inset, -0.25rem);
    inset-inline-end: var(--check-inset, -0.25rem);
    display: flex;
    padding: 0.0625rem;
    border: 1px solid var(--edge);
    border-radius: 50%;
    background: var(--sheet);
  }

  [aria-checked="false"] span > :global(svg) {
    visibility: hidden;
  }

  [aria-checked="true"] {
    box-shadow: inset 0 0 0 0.1875rem var(--accent);
  }

  [aria-checked="true"] span {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--on-accent);
  }
</style>
