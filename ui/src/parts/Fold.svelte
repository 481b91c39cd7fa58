<!-- A row that unfolds what few people need. Several of them in a row look like one list. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    testid: string;
    /** Unfolds it, because something inside needs attention. It stays open when that is over. */
    isNeeded?: boolean;
    children: Snippet;
  }
  const { title, testid, isNeeded = false, children }: Props = $props();

  let open = $state(false);
  const needed = $derived(isNeeded);
  $effect.pre(() => {
    if (needed) open = true;
  });
</script>

<details bind:open>
  <summary data-testid={testid}>{title}<span><Icon name="forward" size="small" /></span></summary>
  <div class="stack">{@render children()}</div>
</details>

<style>
  details {
    border-bottom: 1px solid var(--line);
  }

  summary {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.5rem;
    min-height: 2.5rem;
    padding-inline: 0.25rem;
    border-radius: var(--radius-small);
    color: var(--ink);
    font-weight: 550;
    list-style: none;
  }

  summary::-webkit-details-marker {
    display: none;
  }

  summary:hover {
    background: var(--accent-tint);
  }

  span {
    display: flex;
    color: var(--ink-soft);
    rotate: 90deg;
  }

  :global([dir="rtl"]) span {
    scale: -1 1;
  }

  [open] > summary span {
    rotate: -90deg;
  }

  .stack {
    gap: 0.75rem;
    padding: 0.25rem 0.25rem 1rem;
  }
</style>
