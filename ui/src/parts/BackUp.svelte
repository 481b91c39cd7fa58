<!-- Makes a backup: what is in it, a passphrase, a place, and where it was written. -->
<script lang="ts">
  import type { BackupSummary } from "../bindings/BackupSummary";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import BackedUpFiles from "./BackedUpFiles.svelte";
  import DataDialog from "./DataDialog.svelte";
  import PassphraseForm from "./PassphraseForm.svelte";
  import Switch from "./Switch.svelte";
  import WrittenFile from "./WrittenFile.svelte";

  interface Props {
    onclose: () => void;
    /** Leads to what can be read of the groups that were left out. */
    onexport: () => void;
  }
  const { onclose, onexport }: Props = $props();

  const desk = useDesk();
  let outcome = $state.raw<BackupSummary | null>(null);
  let withFiles = $state(true);

  async function backUp(passphrase: string): Promise<void> {
    outcome = null;
    outcome = await desk.api.backUp({ passphrase, withFiles });
  }
</script>

<DataDialog title={t("backup-title")} kind="backup" working={t("backup-working")} {onclose} testid="backup-dialog">
  {#if outcome !== null && outcome.file !== null}
    {const { groups, messages, leftOut } = $derived(outcome)}
    {const summary = $derived(withFiles ? outcome : null)}
    {const fileMessages = $derived(summary === null ? outcome.fileMessages : 0)}
    <WrittenFile text={t("backup-done")} file={outcome.file} {groups} {messages} {fileMessages} {onclose} testid="backup">
      {#if summary !== null}<BackedUpFiles {summary} />{/if}
      {#if outcome.kept}
        <p class="notice" data-testid="backup-kept">{t("backup-kept", { reason: outcome.kept.reason })} <bdi class="mono">{outcome.kept.file}</bdi></p>
      {/if}
      {#if leftOut > 0}
        <p class="problem" role="alert" data-testid="backup-left-out">{t("backup-left-out", { count: leftOut })}</p>
        <div><button type="button" class="button" onclick={onexport} data-testid="backup-export">{t("export")}</button></div>
      {/if}
    </WrittenFile>
  {:else}
    <p>{t("backup-holds")}</p>
    <Switch on={withFiles} label={t("backup-with-files")} onchange={(on) => (withFiles = on)} testid="backup-with-files" />
    <p>{t("backup-passphrase")}</p>
    {#if outcome !== null}<p class="notice" role="status" data-testid="backup-cancelled">{t("backup-cancelled")}</p>{/if}
    <PassphraseForm isNew action={t("backup-choose-place")} onsubmit={backUp} />
  {/if}
</DataDialog>

<style>
  .problem {
    color: var(--bad);
    font-weight: 550;
  }

  .mono {
    overflow-wrap: anywhere;
  }
</style>
