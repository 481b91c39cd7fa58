<!-- The terminal commands that remedy a cause which a relay's test has found. -->
<script lang="ts">
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";

  interface Props {
    commands: { where: string; command: string }[];
  }
  const { commands }: Props = $props();
</script>

{#if commands.length > 0}
  <details>
    <summary data-testid="test-commands">{t("cause-commands")}</summary>
    {#each commands as { where, command } (where + command)}
      <div class="command" data-testid="test-command">
        <span>{where}</span>
        <code dir="ltr">{command}</code>
        <CopyButton text={command} label={t("cause-copy")} small />
      </div>
    {/each}
  </details>
{/if}

<style>
  details {
    font-size: 0.875rem;
  }

  .command {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    justify-items: start;
    gap: 0.25rem;
    padding-block: 0.375rem;
  }

  span {
    color: var(--ink-soft);
  }

  code {
    overflow-wrap: anywhere;
    user-select: text;
  }
</style>
