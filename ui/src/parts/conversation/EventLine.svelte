<!-- Something that happened to the group, as a line between the messages. -->
<script lang="ts">
  import type { HistoryKind } from "../../bindings";
  import { historySentence } from "../../history";
  import type { ChatEvent } from "../../list/items";
  import { relayChangeSentence } from "../../relays/words";
  import { formatMoment } from "../../text";
  import Icon, { type IconName } from "../Icon.svelte";

  interface Props {
    entry: ChatEvent;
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

{#if "server" in entry}
  <p title={formatMoment(entry.atMs)} data-testid="relay-event" data-kind={entry.kind}>
    <Icon name="relay" size="small" />{relayChangeSentence(entry)}
  </p>
{:else}
  <p title={formatMoment(entry.atMs)} data-testid="event" data-kind={entry.kind}>
    <Icon name={icons[entry.kind] ?? "people"} size="small" />{historySentence(entry)}
  </p>
{/if}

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
