<!-- Makes this copy of a copied profile a device of its own, after saying what it loses. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";

  const desk = useDesk();
  let isAsking = $state(false);
</script>

<button type="button" class="button small" onclick={() => (isAsking = true)} data-testid="issue-separate">
  {t("separate")}
</button>
{#if isAsking}
  <ConfirmDialog
    title={t("separate-title")}
    warning={t("separate-warning")}
    does={[t("separate-does-keys"), t("separate-does-unsent"), t("separate-does-join")]}
    doesNot={[t("separate-not-history"), t("separate-not-sent")]}
    confirm={t("separate-do")}
    run={() => desk.api.separateDevice()}
    onclose={() => (isAsking = false)}
  />
{/if}
