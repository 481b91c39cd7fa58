<!-- Moves a group to another relay, and says what the others have to do then. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { memberCount } from "../groups";
  import { RelayForm } from "../relay_form.svelte";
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
  let form = $state.raw(new RelayForm(""));
  const address = $derived(form.address);
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function save(): Promise<void> {
    busy = true;
    failure = await form.submit(async (relay) => {
      await desk.api.setGroupRelay({ group: group.id, relay });
      desk.say(t("relay-changed"));
      onclose();
    });
    busy = false;
  }
</script>

<Dialog title={t("relay-change")} {onclose} testid="relay-change-dialog">
  {#if memberCount(group) > 1}<p>{t("relay-change-others")}</p>{/if}
  <RelayChoice bind:form />
  <p class="hint">{t("relay-change-kept")}</p>
  <!-- A verdict belongs to the address that was tested. -->
  {#key address}{#if address !== null && address.trim() !== ""}<RelayTest of={{ kind: "address", address: address.trim() }} />{/if}{/key}
  {#if failure}<ErrorText error={failure} />{/if}
  <div class="actions">
    <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
    <button type="button" class="button primary" onclick={save} disabled={busy || !form.isComplete} data-testid="save-relay">{t("relay-change-do")}</button>
  </div>
</Dialog>
