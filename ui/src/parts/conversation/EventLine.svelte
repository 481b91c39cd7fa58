<!-- Something that happened to the group, as a line between the messages. -->
<script lang="ts">
  import type { HistoryEntry, HistoryKind } from "../../bindings";
  import { historySentence } from "../../history";
  import { formatMoment } from "../../text";
  import Icon, { type IconName } from "../Icon.svelte";

  interface Props {
    entry: HistoryEntry;
  }
  const { entry }: Props = $props();

  const icons: Partial<Record<HistoryKind, IconName>> = {
    destroyed: "trash",
    historyFailed: "failed",
    historyReceived: "history",
    historySent: "history",
    left: "leave",
    renamed: "pen",
    timerSet: "timer",
  };
</script>

<p title={formatMoment(entry.atMs)} data-testid="event" data-kind={entry.kind}>
  <Icon name={icons[entry.kind] ?? "people"} size="small" />{historySentence(entry)}
</p>

<style>
  p {
    color: var(--ink-soft);
    font-size: 0.8125rem;
    text-align: center;
  }

  p > :global(svg) {
    margin-inline-end: 0.375rem;
    vertical-align: -0.1875rem;
  }
</style>
