<!-- In the relay's card: whether it is full, whether it is private, and the offer to make it so. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { RelayView } from "../../bindings/RelayView";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";
  import MakePrivate from "./MakePrivate.svelte";

  interface Props {
    relay: RelayView;
    /** Shows who uses the relay. */
    onopen: () => void;
  }
  const { relay, onopen }: Props = $props();

  let isSwitching = $state(false);
  let opener: HTMLButtonElement | undefined = $state();

  async function closeDialog(): Promise<void> {
    isSwitching = false;
    // The offer's button disappears once the relay is private.
    await tick();
    opener?.focus();
  }
</script>

{#if relay.isFull || relay.fullInboxes > 0}
  <div class="caution" role="status" data-testid="relay-full">
    <p>{relay.isFull ? t("relay-full") : t("relay-full-inboxes", { count: relay.fullInboxes })}</p>
  </div>
{/if}
<button
  type="button"
  class="button wide"
  id="open-relay-users"
  bind:this={opener}
  onclick={onopen}
  data-testid="show-relay-users"
>
  <Icon name={relay.isPrivate ? "lock" : "people"} />
  <span class="words">
    {t("access-title")}<span class="hint">{t(relay.isPrivate ? "access-private" : "access-open")}</span>
  </span>
  <Icon name="forward" size="small" />
</button>
{#if !relay.isPrivate}
  <div class="caution" data-testid="relay-is-open">
    <p>{t("access-open-about")}</p>
    <button type="button" class="button small" onclick={() => (isSwitching = true)} data-testid="make-private">
      {t("access-make-private")}
    </button>
  </div>
{/if}
{#if isSwitching}<MakePrivate onclose={closeDialog} />{/if}

<style>
  .words {
    display: grid;
    flex: 1;
    min-width: 0;
  }

  .hint {
    font-weight: 400;
  }
</style>
