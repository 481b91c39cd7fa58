<!-- The buttons of the message that is hovered or has the keyboard focus: beside it if there is
     room, and otherwise on its upper edge. -->
<script lang="ts">
  import { isWrittenHere } from "../../authors";
  import type { MessageView } from "../../bindings";
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { t } from "../../text";
  import CopyMessage from "../CopyMessage.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    message: MessageView;
    actions: MessageActions;
  }
  const { message, actions }: Props = $props();

  const GAP_PX = 8;
  let isBeside = $state(true);

  function place(bar: HTMLElement): void {
    void message;
    const room = (bar.closest("li")?.offsetWidth ?? 0) - (bar.parentElement?.offsetWidth ?? 0);
    isBeside = room >= bar.offsetWidth + GAP_PX;
  }

  /** The bar may be gone when a menu or picker gives the focus back, so the row takes it. */
  function focusRow(button: HTMLElement): void {
    button.closest("li")?.focus({ preventScroll: true });
  }

  function react(button: HTMLElement): void {
    focusRow(button);
    actions.dialog = { kind: "react", id: message.id, at: button.getBoundingClientRect() };
  }

  function showMenu(button: HTMLElement): void {
    focusRow(button);
    actions.openMenu(message, button);
  }
</script>

<div class={["bar", { beside: isBeside, before: isWrittenHere(message) }]} {@attach place} data-testid="message-bar">
  {#if actions.canWrite}
    <button
      type="button"
      class="icon-button"
      aria-label={t("message-react")}
      title={t("message-react")}
      aria-haspopup="dialog"
      onclick={(event) => react(event.currentTarget)}
      data-testid="react"
    >
      <Icon name="emoji" />
    </button>
    <button
      type="button"
      class="icon-button"
      aria-label={t("message-reply")}
      title={t("message-reply")}
      onclick={() => actions.reply(message)}
      data-testid="reply"
    >
      <Icon name="reply" />
    </button>
  {/if}
  {#if actions.canCopy(message)}<CopyMessage run={() => actions.copy(message)} />{/if}
  <button
    type="button"
    class="icon-button"
    aria-label={t("message-more")}
    title={t("message-more")}
    aria-haspopup="menu"
    onclick={(event) => showMenu(event.currentTarget)}
    data-testid="message-more"
  >
    <Icon name="more" />
  </button>
</div>

<style>
  .bar {
    position: absolute;
    bottom: calc(100% - 0.625rem);
    inset-inline: auto 0.5rem;
    z-index: 1;
    display: flex;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--lift);
  }

  .before {
    inset-inline: 0.5rem auto;
  }

  .beside {
    bottom: calc(50% - 1rem);
    inset-inline: calc(100% + 0.375rem) auto;
    border-color: transparent;
    background: none;
  }

  .beside.before {
    inset-inline: auto calc(100% + 0.375rem);
    flex-direction: row-reverse;
  }

  .bar > :global(button) {
    min-width: 2rem;
    min-height: 2rem;
  }
</style>
