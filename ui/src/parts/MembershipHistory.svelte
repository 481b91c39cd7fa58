<!-- Who came and went, newest first, as this device has learned of it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { HistoryEntry } from "../bindings/HistoryEntry";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { historyAdvice, historySentence } from "../history";
  import { attempt } from "../state.svelte";
  import { formatShort, isoTime, t } from "../text";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import Waiting from "./Waiting.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const PAGE = 50;
  const desk = useDesk();
  let entries = $state.raw<HistoryEntry[]>([]);
  let next = $state<number | null>(null);
  let loaded = $state(false);
  let failure = $state.raw<AppError | null>(null);

  const revision = $derived(group.historyRevision);

  $effect(() => {
    void revision;
    void untrack(() => load(null));
  });

  async function load(before: number | null): Promise<void> {
    failure = await attempt(async () => {
      const page = await desk.api.membershipHistory({ group: group.id, before, limit: PAGE });
      entries = before === null ? page.entries : [...entries, ...page.entries];
      next = page.next;
      loaded = true;
    });
  }
</script>

<div class="stack" data-testid="membership-history">
  {#if failure}
    <ErrorText error={failure} />
    <div><button type="button" class="button" onclick={() => load(null)}>{t("try-again")}</button></div>
  {:else if !loaded}
    <Waiting text={t("history-loading")} />
  {:else if entries.length === 0}
    <p class="hint">{t("history-empty")}</p>
  {:else}
    <ol>
      {#each entries as entry, index (index)}
        {const advice = $derived(historyAdvice(entry))}
        <li class={{ warning: entry.isWarning }} data-kind={entry.kind}>
          <p class="what">
            {#if entry.isWarning}<Icon name="failed" size="small" /><span class="visually-hidden">{t("history-warning")}</span>{/if}
            {historySentence(entry)}
          </p>
          {#if advice !== null}<p class="advice">{advice}</p>{/if}
          <p class="hint"><time datetime={isoTime(entry.atMs)}>{formatShort(entry.atMs)}</time></p>
        </li>
      {/each}
    </ol>
    {#if next !== null}
      <button type="button" class="button" onclick={() => load(next)} data-testid="history-more">{t("show-more")}</button>
    {/if}
    <p class="hint">{t("history-about")}</p>
  {/if}
</div>

<style>
  li {
    padding: 0.5rem 0 0.5rem 1rem;
    border-inline-start: 0.125rem solid var(--accent-line);
  }

  .warning {
    padding-inline-end: 0.5rem;
    border-color: var(--caution);
    background: var(--caution-tint);
  }

  .warning .what {
    font-weight: 600;
  }

  .what > :global(svg) {
    color: var(--caution);
    vertical-align: -0.125em;
  }

  .advice {
    font-size: 0.875rem;
  }
</style>
