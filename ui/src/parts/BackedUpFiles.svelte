<!-- The files that a backup holds, and the names of those that it lacks. -->
<script lang="ts">
  import type { BackupSummary } from "../bindings/BackupSummary";
  import { formatBytes, t } from "../text";

  interface Props {
    summary: BackupSummary;
  }
  const { summary }: Props = $props();

  /** A longer list starts collapsed, so that the rest of the dialog stays in view. */
  const OPEN_ROWS_MAX = 3;
</script>

{#if summary.transfers > 0}
  <p data-testid="backup-files">{t("backup-files", { size: formatBytes(summary.fileBytes) })}</p>
{/if}
{#if summary.missing.length > 0}
  <details open={summary.missing.length <= OPEN_ROWS_MAX} data-testid="backup-missing">
    <summary>{t("backup-missing", { count: summary.missing.length })}</summary>
    <p class="hint">{t("backup-missing-why")}</p>
    <ul>
      {#each summary.missing as { group, groupName, position, names } (`${group}/${position}`)}
        <li>{t("backup-missing-files", { names: names.join(", "), group: groupName })}</li>
      {/each}
    </ul>
  </details>
{/if}

<style>
  li {
    overflow-wrap: anywhere;
  }
</style>
