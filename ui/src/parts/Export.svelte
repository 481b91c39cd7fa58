<!-- Writes what can be read as text: that it is in the clear, a place, and where it was written. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { Exported } from "../bindings/Exported";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import DataDialog from "./DataDialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import WrittenFile from "./WrittenFile.svelte";

  interface Props {
    onclose: () => void;
  }
  const { onclose }: Props = $props();

  const desk = useDesk();
  let outcome = $state.raw<Exported | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);

  async function write(): Promise<void> {
    busy = true;
    outcome = null;
    failure = await attempt(async () => {
      outcome = await desk.api.exportMessages();
    });
    busy = false;
  }
</script>

<DataDialog title={t("export-title")} kind="export" working={t("export-working")} {onclose} testid="export-dialog">
  {#if outcome !== null && outcome.file !== null}
    {const { groups, messages, fileMessages, damaged } = $derived(outcome)}
    <WrittenFile text={t("export-done")} file={outcome.file} {groups} {messages} {fileMessages} {onclose} testid="export">
      {#if damaged > 0}<p class="problem" role="alert" data-testid="export-damaged">{t("export-damaged", { count: damaged })}</p>{/if}
    </WrittenFile>
  {:else}
    <p>{t("export-does")}</p>
    <p>{t("backup-no-files")}</p>
    <p>{t("export-clear")}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    {#if outcome !== null}<p class="notice" role="status" data-testid="export-cancelled">{t("export-cancelled")}</p>{/if}
    <div><button type="button" class="button primary" disabled={busy} onclick={write} data-testid="export-choose-place">{t("backup-choose-place")}</button></div>
  {/if}
</DataDialog>

<style>
  .problem {
    color: var(--bad);
    font-weight: 550;
  }
</style>
