<!-- The reactions to a message. A click sets this device's reaction, or takes it back. -->
<script lang="ts">
  import { isWrittenHere } from "../../authors";
  import type { MessageView } from "../../bindings";
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { cleanName } from "../../names";
  import { formatList, formatNumber } from "../../text";
  import Tip from "./Tip.svelte";

  interface Props {
    message: MessageView;
    actions: MessageActions;
  }
  const { message, actions }: Props = $props();
</script>

<div class={["reactions", { end: isWrittenHere(message) }]}>
  {#each message.reactions as { emoji, names, own } (emoji)}
    <button
      type="button"
      aria-pressed={own}
      aria-disabled={!actions.canWrite}
      onclick={() => actions.canWrite && actions.toggleReaction(message, emoji)}
      data-testid="reaction"
      data-emoji={emoji}
    >
      <span class="emoji">{emoji}</span>
      {#if names.length > 1}<span data-testid="reaction-count">{formatNumber(names.length)}</span>{/if}
      <Tip text={formatList(names.map((name) => cleanName(name)))} />
    </button>
  {/each}
</div>

<style>
  .reactions {
    position: relative;
    display: flex;
    flex-wrap: wrap;
    gap: 0.25rem;
    width: fit-content;
    max-width: min(100%, 36rem);
    margin-top: -0.3125rem;
    padding-inline: 0.625rem;
  }

  .end {
    justify-content: end;
    margin-inline-start: auto;
  }

  button {
    display: inline-flex;
    align-items: center;
    gap: 0.25rem;
    height: 1.75rem;
    padding: 0 0.4375rem;
    border: 1px solid var(--line);
    border-radius: 1rem;
    background: var(--lift);
    font-size: 0.8125rem;
    font-weight: 600;
    line-height: 1;
  }

  button:hover {
    border-color: var(--edge);
  }

  button[aria-pressed="true"] {
    border-color: var(--accent);
    background: var(--accent-tint);
  }

  .emoji {
    font-family: var(--emoji);
    font-size: 0.9375rem;
    font-weight: 400;
  }

  @media (forced-colors: active) {
    button[aria-pressed="true"] {
      border: 0.125rem solid Highlight;
    }
  }
</style>
