<!-- Moves a group to another relay, and says what the others have to do then. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { memberCount } from "../groups";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Dialog from "./Dialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import RelayChoice from "./RelayChoice.svelte";
  import RelayTest from "./RelayTest.svelte";

  interface Props {
    group: GroupView;
    onclose: () => void;
  }
  const { group, onclose }: Props = $props();

  const desk = useDesk();
  let address = $state<string | null>("");
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function save(): Promise<void> {
    busy = true;
    const relay = address === null ? { kind: "thisComputer" as const } : { kind: "address" as const, address: address.trim() };
    failure = await attempt(() => desk.api.setGroupRelay(group.id, relay));
    busy = false;
    if (failure !== null) return;
    desk.say(t("relay-changed"));
    onclose();
  }
</script>

<Dialog title={t("relay-change")} {onclose} testid="relay-change-dialog">
  {#if memberCount(group) > 1}<p>{t("relay-change-others")}</p>{/if}
  <RelayChoice bind:address />
  <p class="hint">{t("relay-change-kept")}</p>
  <!-- A verdict belongs to the address that was tested. -->
  {#key address}{#if address !== null && address.trim() !== ""}<RelayTest of={{ kind: "address", address: address.trim() }} />{/if}{/key}
  {#if failure}<ErrorText error={failure} />{/if}
  <div class="actions">
    <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
    <button type="button" class="button primary" onclick={save} disabled={busy || address?.trim() === ""} data-testid="save-relay">{t("relay-change-do")}</button>
  </div>
</Dialog>
