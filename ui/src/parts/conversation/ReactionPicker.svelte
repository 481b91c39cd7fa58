<!-- Chooses a reaction: from the usual ones, or from all emoji. -->
<script lang="ts">
  import type { MessageView } from "../../bindings";
  import { isSameEmoji, QUICK_REACTIONS } from "../../conversation/reactions";
  import { t, textDirection } from "../../text";
  import Icon from "../Icon.svelte";
  import EmojiPicker from "./EmojiPicker.svelte";
  import Popover from "./Popover.svelte";

  interface Props {
    message: MessageView;
    at: DOMRect;
    onpick: (emoji: string) => void;
    onclose: () => void;
  }
  const { message, at, onpick, onclose }: Props = $props();

  let showsAll = $state(false);
  const own = $derived(message.reactions.find((reaction) => reaction.own)?.emoji ?? "");

  function pick(emoji: string, close: () => void): void {
    onpick(emoji);
    close();
  }

  function handleKey({ key, target }: KeyboardEvent): void {
    if (!(target instanceof Element) || (key !== "ArrowRight" && key !== "ArrowLeft")) return;
    const isForward = (key === "ArrowRight") === (textDirection() === "ltr");
    const next = isForward ? target.nextElementSibling : target.previousElementSibling;
    if (next instanceof HTMLElement) next.focus();
  }
</script>

<Popover label={t("message-react")} {at} {onclose}>
  {#snippet children(close)}
    {#if showsAll}
      <EmojiPicker onpick={(emoji) => pick(emoji, close)} />
    {:else}
      <div>
        {#each QUICK_REACTIONS as emoji (emoji)}
          <button
            type="button"
            class="icon-button"
            aria-pressed={isSameEmoji(emoji, own)}
            onclick={() => pick(emoji, close)}
            onkeydown={handleKey}
            data-testid="quick-reaction"
            data-emoji={emoji}
          >
            {emoji}
          </button>
        {/each}
        <button
          type="button"
          class="icon-button"
          aria-label={t("emoji-more")}
          title={t("emoji-more")}
          onclick={() => (showsAll = true)}
          onkeydown={handleKey}
          data-testid="more-reactions"
        >
          <Icon name="plus" />
        </button>
      </div>
    {/if}
  {/snippet}
</Popover>

<style>
  div {
    display: flex;
    gap: 0.125rem;
    padding: 0.25rem;
  }

  button {
    color: var(--ink);
    font-family: var(--emoji);
    font-size: 1.375rem;
    line-height: 1;
  }

  :global(body:not(.keyboard)) button {
    outline: none;
  }

  [aria-pressed="true"] {
    border-color: var(--accent);
    background: var(--accent-tint);
  }
</style>
