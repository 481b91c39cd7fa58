<!-- One line about the relay on this computer; opens its card. -->
<script lang="ts">
  import type { RelayState } from "../bindings/RelayState";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  const keys: Record<RelayState, string> = {
    failed: "relay-line-failed",
    off: "relay-line-off",
    on: "relay-line-on",
    starting: "relay-line-starting",
  };
  const desk = useDesk();
  const relay = $derived(desk.view?.relay ?? null);
  const isUsed = $derived(Boolean(desk.view?.groups.some((group) => group.relayIsHere) || desk.view?.phones.phones.length));
</script>

{#if relay && (relay.state !== "off" || isUsed)}
  <button type="button" class={["bare", relay.state, { failed: relay.isFull }]} onclick={() => desk.showRelay()} data-testid="relay-line">
    <Icon name={relay.state === "failed" || relay.isFull ? "failed" : "relay"} />
    <span>{relay.isFull ? t("relay-line-full") : t(keys[relay.state])}</span>
  </button>
{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    min-height: 2.5rem;
    padding: 0.25rem 0.375rem;
    color: var(--ink-soft);
    font-size: 0.875rem;
  }

  button:hover {
    background: var(--paper);
    color: var(--ink);
  }

  .on {
    color: var(--good);
  }

  .failed {
    color: var(--bad);
  }
</style>
