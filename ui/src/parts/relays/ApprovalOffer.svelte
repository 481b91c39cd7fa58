<!-- Offers the approval that would probably reach a member's relay. -->
<script lang="ts">
  import type { GroupView, GroupRelayView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { relayName } from "../../relays/words";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";
  import ApproveAddresses from "./ApproveAddresses.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  /** Discovery usually finds a relay on the same network within this time, and needs no approval. */
  const DELAY_MS = 8_000;

  const desk = useDesk();
  const relay = $derived(group.relays?.relays.find(({ suggestsApproval }) => suggestsApproval));
  const isSuggested = $derived(relay !== undefined);
  let isDue = $state(false);
  let asked = $state.raw<GroupRelayView | null>(null);

  $effect(() => {
    isDue = false;
    if (!isSuggested) return;
    const timer = setTimeout(() => (isDue = true), DELAY_MS);
    return () => {
      clearTimeout(timer);
    };
  });

  async function decline({ unapproved = [] }: GroupRelayView): Promise<void> {
    const args = { group: group.id, addresses: unapproved, approved: false };
    desk.trouble = await attempt(() => desk.api.setApproval(args));
  }
</script>

{#if isDue && relay !== undefined}
  <div class="caution in-column" role="status" data-testid="approval-offer">
    <Icon name="relay" />
    <p>{t("approval-offer", { name: relayName(relay) })}</p>
    <div class="row">
      <button type="button" class="button small" onclick={() => (asked = relay)} data-testid="review-addresses">
        {t("approval-review")}
      </button>
      <button type="button" class="button small" onclick={() => decline(relay)} data-testid="decline-addresses">
        {t("approval-decline")}
      </button>
    </div>
  </div>
{/if}
{#if asked !== null}<ApproveAddresses group={group.id} relay={asked} onclose={() => (asked = null)} />{/if}

<style>
  .caution {
    margin-top: 0.5rem;
  }
</style>
