<!-- Earlier messages on their way from or to this device, or why a new device gets none. -->
<script lang="ts">
  import type { GroupView, HistoryTransfer } from "../../bindings";
  import { useDesk } from "../../desk";
  import { amountOf, waitText } from "../../files/status";
  import { cleanName } from "../../names";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const refused = $derived(desk.refusedHistories.get(group.id));

  function title({ own, name, messages, transfer }: HistoryTransfer): string {
    const key = own ? "passing-to" : transfer.state === "done" ? "passing-adding" : "passing-from";
    return t(key, { name: cleanName(name), count: messages });
  }
</script>

{#if refused !== undefined}
  <section data-testid="history-refused">
    <p role="status">{t("passing-refused", { name: refused.name })}</p>
    <ErrorText error={refused.error} onclose={() => desk.refusedHistories.delete(group.id)} />
  </section>
{/if}
{#if group.historyTransfer !== null}
  {const { transfer } = $derived(group.historyTransfer)}
  {const text = $derived(title(group.historyTransfer))}
  <section class="notice" data-testid="history-transfer">
    <p>
      <span role="status">{text}</span><span class="hint">
        {transfer.state === "waiting" ? waitText(transfer) : amountOf(transfer)}
      </span>
    </p>
    <progress aria-label={text} max={Math.max(1, transfer.totalBytes)} value={transfer.doneBytes}></progress>
  </section>
{/if}

<style>
  section {
    display: grid;
    gap: 0.375rem;
    margin-top: 0.5rem;
  }

  .notice {
    padding-block: 0.625rem 0.75rem;
  }

  p {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: 0 1rem;
  }

  progress {
    width: 100%;
    height: 0.25rem;
    border: 0;
    appearance: none;
  }

  progress::-webkit-progress-bar {
    background: var(--accent-line);
  }

  progress::-webkit-progress-value {
    background: var(--accent);
  }

  @media (forced-colors: active) {
    progress {
      appearance: auto;
      height: 0.75rem;
    }
  }
</style>
