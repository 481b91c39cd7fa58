<!-- The way on from a group that is damaged beyond repair; nothing where none is. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";

  const desk = useDesk();
  const failure = $derived(desk.view?.failure ?? null);
  let isAsking = $state(false);
</script>

{#if failure?.args["kind"] === "damaged" || failure?.args["kind"] === "otherProfile"}
  <div><button type="button" class="button" onclick={() => (isAsking = true)} data-testid="retire-group">{t("retire-group")}</button></div>
  {#if isAsking}
    <ConfirmDialog
      title={t("retire-group-title")}
      warning={t("retire-group-export-first")}
      does={[t("retire-group-does")]}
      doesNot={[t("retire-group-not-deleted"), t("retire-group-not-told")]}
      confirm={t("retire-group-do")}
      run={() => desk.api.retireDamagedGroups()}
      onclose={() => (isAsking = false)}
    />
  {/if}
{/if}
