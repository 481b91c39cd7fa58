<!-- The state of an own message: a mark, with its words on hover and focus, or beside it if
     something is wrong or it stays on this computer. Opens the list per recipient. -->
<script lang="ts">
  import type { DeliveryView } from "../bindings/DeliveryView";
  import { deliveryStage, deliverySummary } from "../delivery";
  import { LEAVING_MS } from "../devices";
  import { lasting } from "../lasting.svelte";
  import Tip from "./conversation/Tip.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    delivery: DeliveryView;
    hasFiles: boolean;
    storedAtMs: number;
    onclick: () => void;
  }
  const { delivery, hasFiles, storedAtMs, onclick }: Props = $props();

  const stage = $derived(deliveryStage(delivery));
  const summary = $derived(deliverySummary(delivery, hasFiles));
  const isRejected = $derived(stage !== "failed" && delivery.recipients.some(({ rejection }) => rejection !== null));
  const isStaying = lasting(() => stage === "waiting", () => Math.min(LEAVING_MS, storedAtMs + LEAVING_MS - Date.now()));
</script>

<button type="button" class={[stage, { rejected: isRejected }]} {onclick} aria-haspopup="dialog" data-testid="delivery-state" data-state={stage}>
  <Icon name={isRejected ? "waiting" : stage} size="small" />{#if isRejected || stage === "failed"}{summary}{:else if isStaying.current}<span data-testid="delivery-words">{summary}</span>{:else}<Tip text={summary} />{/if}
</button>

<style>
  button {
    display: inline-flex;
    align-items: center;
    gap: 0.25rem;
    min-height: 1.5rem;
    padding: 0 0.25rem;
    margin-inline: -0.25rem;
    border: 0;
    border-radius: 0.25rem;
    background: none;
    text-align: start;
  }

  button:hover,
  .read {
    color: var(--accent-strong);
  }

  button.rejected {
    color: var(--caution);
    font-weight: 600;
  }

  button.failed {
    color: var(--bad);
    font-weight: 650;
  }

  .rejected:hover,
  .failed:hover {
    text-decoration: underline;
  }
</style>
