<!-- The state of an own message: a sign and always words. Opens the list per recipient. -->
<script lang="ts">
  import type { DeliveryView } from "../bindings/DeliveryView";
  import { deliverySummary } from "../delivery";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    delivery: DeliveryView;
    onclick: () => void;
  }
  const { delivery, onclick }: Props = $props();

  const summary = $derived(deliverySummary(delivery));
  const isRejected = $derived(delivery.state !== "failed" && delivery.recipients.some(({ rejection }) => rejection !== null));
</script>

<button type="button" class={delivery.state} class:rejected={isRejected} {onclick} title={t("delivery-open")} data-testid="delivery-state" data-state={delivery.state}>
  <Icon name={isRejected ? "waiting" : delivery.state} size="small" />{summary}
</button>

<style>
  button {
    display: inline-flex;
    align-items: center;
    gap: 0.25rem;
    min-height: 1.5rem;
    padding: 0 0.375rem;
    margin-inline-end: -0.375rem;
    border: 0;
    border-radius: 0.25rem;
    background: none;
    text-align: start;
  }

  button:hover {
    text-decoration: underline;
  }

  .onRelay {
    color: var(--good);
  }

  .rejected {
    color: var(--caution);
    font-weight: 600;
  }

  .failed {
    color: var(--bad);
    font-weight: 650;
  }
</style>
