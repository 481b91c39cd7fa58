<!-- Names the files that are changed or left out on their way. It shows nothing if there are none. -->
<script lang="ts">
  import type { FileChanges } from "../../bindings/FileChanges";
  import { t } from "../../text";

  interface Props {
    changes: FileChanges;
  }
  const { changes }: Props = $props();

  let isOpen = $state(false);
  const count = $derived(changes.named.length + changes.more);
</script>

{#if changes.isTruncated}<p class="hint" data-testid="changes-truncated">{t("changes-truncated")}</p>{/if}
{#if count > 0}
  <details class="hint" bind:open={isOpen} data-testid="file-changes">
    <summary>{t("changes-count", { count })}</summary>
    {#if isOpen}
      <ul>
        {#each changes.named as { path, kind, newName }, index (index)}
          <li><bdi class="mono">{path}</bdi> {t("changes-kind", { kind, name: newName ?? "" })}</li>
        {/each}
        {#if changes.more > 0}<li>{t("changes-more", { count: changes.more })}</li>{/if}
      </ul>
    {/if}
  </details>
{/if}

<style>
  summary {
    min-height: 1.5rem;
    color: var(--caution);
    cursor: pointer;
  }

  li {
    margin-bottom: 0.25rem;
    overflow-wrap: anywhere;
  }

  bdi {
    display: block;
  }
</style>
