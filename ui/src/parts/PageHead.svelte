<!-- The head of a page that was come to from somewhere: its title and the way back. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    onback?: (() => void) | undefined;
  }
  const { title, onback }: Props = $props();

  let heading: HTMLElement | undefined = $state();

  // What was pressed to come here is gone; reading goes on at the title.
  onMount(() => {
    if (document.activeElement === document.body) heading?.focus({ preventScroll: true });
  });
</script>

<header>
  {#if onback}
    <button type="button" class="icon-button" aria-label={t("back")} onclick={onback} data-testid="back"><Icon name="back" /></button>
  {/if}
  <h1 id="page-title" bind:this={heading} tabindex="-1">{title}</h1>
</header>

<style>
  .icon-button {
    margin-inline-start: -0.625rem;
  }

  header {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    min-height: 2.5rem;
  }
</style>
