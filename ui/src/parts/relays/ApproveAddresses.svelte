<!-- Asks whether this device may try the addresses that a member states for its relay. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { GroupRelayView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { hostOf, portsOf } from "../../reach";
  import { relayName } from "../../relays/words";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";

  interface Props {
    group: string;
    relay: GroupRelayView;
    onclose: () => void;
  }
  const { group, relay, onclose }: Props = $props();

  const desk = useDesk();
  /** An approval is for the addresses that were shown, even if the member changes them meanwhile. */
  const { name, addresses } = untrack(() => ({ name: relayName(relay), addresses: relay.unapproved ?? [] }));

  async function approve(): Promise<void> {
    await desk.api.setApproval({ group, addresses, approved: true });
    desk.say(t("relays-approve.done", { name }));
  }
</script>

<ConfirmDialog
  title={t("relays-approve.title", { name })}
  does={addresses.map((address) => t("approval-address", { host: hostOf(address), ...portsOf(address) }))}
  doesNot={[t("approval-mind", { name })]}
  confirm={t("relays-approve")}
  run={approve}
  {onclose}
/>
