<!-- Tabs of equal weight, with the arrow keys of the usual pattern. -->
<script lang="ts" generics="Id extends string">
  import type { Snippet } from "svelte";

  interface Props {
    tabs: { id: Id; label: string; count?: string; testid?: string }[];
    chosen: Id;
    label: string;
    onchoose: (id: Id) => void;
    /** Small tabs in one row, above contents that fill the rest of a flex column. */
    isCompact?: boolean;
    children: Snippet;
  }
  const { tabs, chosen, label, onchoose, isCompact = false, children }: Props = $props();

  const prefix = $props.id();
  const steps: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 };

  function handleKey(event: KeyboardEvent, index: number): void {
    const step = steps[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = tabs[(index + step + tabs.length) % tabs.length];
    if (next === undefined) return;
    onchoose(next.id);
    document.getElementById(`${prefix}-${next.id}`)?.focus();
  }
</script>

<div class={["tabs", { compact: isCompact }]} role="tablist" aria-label={label}>
  {#each tabs as tab, index (tab.id)}
    <button
      type="button"
      role="tab"
      id="{prefix}-{tab.id}"
      aria-selected={tab.id === chosen}
      aria-controls="{prefix}-panel"
      tabindex={tab.id === chosen ? 0 : -1}
      data-testid={tab.testid}
      onclick={() => onchoose(tab.id)}
      onkeydown={(event) => handleKey(event, index)}
    >
      {tab.label}
      {#if tab.count}<span class="count">{tab.count}</span>{/if}
    </button>
  {/each}
</div>
<div role="tabpanel" id="{prefix}-panel" aria-labelledby="{prefix}-{chosen}">{@render children()}</div>

<style>
  .tabs {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 8rem), 1fr));
    gap: 0.25rem;
    padding: 0.25rem;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--desk);
  }

  button {
    min-height: 2.5rem;
    padding: 0.375rem 0.75rem;
    border: 1px solid transparent;
    border-radius: var(--radius-small);
    background: transparent;
    color: var(--ink-soft);
    font-weight: 550;
  }

  button:hover {
    color: var(--ink);
  }

  [aria-selected="true"] {
    border-color: var(--edge);
    background: var(--lift);
    color: var(--ink);
  }

  [role="tabpanel"] {
    padding-top: 0.5rem;
  }

  .compact {
    display: flex;
    gap: 0.125rem;
    padding: 0.125rem;
    border-radius: 0.625rem;
  }

  .compact button {
    flex: 1 1 auto;
    min-height: 2rem;
    padding: 0.125rem 0.25rem;
    font-size: 0.875rem;
  }

  .count {
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-weight: 400;
    font-variant-numeric: tabular-nums;
  }

  .compact + [role="tabpanel"] {
    display: flex;
    flex: 1;
    flex-direction: column;
    margin-top: -0.375rem;
    padding: 0;
  }

  @media (forced-colors: active) {
    [aria-selected="true"] {
      outline: 0.125rem solid Highlight;
      outline-offset: -0.25rem;
    }
  }
</style>
