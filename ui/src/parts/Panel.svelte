<!-- The column at the side of a group, or a page of its own where there is no room. -->
<script lang="ts">
  import { onMount, type Snippet } from "svelte";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    testid: string;
    /** Leads back within the panel, where there is a way back. */
    onback?: () => void;
    /** Buttons beside the title. */
    tools?: Snippet;
    children: Snippet;
  }
  const { title, testid, onback, tools, children }: Props = $props();

  const desk = useDesk();
  const id = $props.id();  let heading: HTMLElement | undefined = $state();

  /** Lets reading go on at the title. */
  export function focus(): void {
    heading?.focus();
  }

  // The button that opened it may have gone with its page.
  onMount(() => {
    if (document.activeElement === document.body) heading?.focus();
  });
</script>

<aside aria-labelledby="{id}-title" data-testid={testid}>
  <header>
    {#if onback}
      <button type="button" class="icon-button" aria-label={t("back")} onclick={onback} data-testid="panel-back"><Icon name="back" /></button>
    {/if}
    <h2 id="{id}-title" bind:this={heading} tabindex="-1">{title}</h2>
    {@render tools?.()}
    <button type="button" class="icon-button" aria-label={t("close")} onclick={() => desk.closePanel()} data-testid="close-panel"><Icon name="close" /></button>
  </header>
  {@render children()}
</aside>

<style>
  aside {
    position: relative;
    scroll-padding-top: 3rem;
    overflow: auto;
    min-height: 0;
    height: 100%;
    padding: 0.75rem 1rem 1.5rem;
    border-inline-start: 1px solid var(--line);
    background: var(--paper);
  }

  header {
    position: sticky;
    top: -0.75rem;
    z-index: 1;
    background: var(--paper);
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.25rem;
    min-height: 2.5rem;
    margin-bottom: 0.75rem;
  }

  h2 {
    flex: 1;
  }
</style>
