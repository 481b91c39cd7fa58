<!-- One item of the list: a message, or a line about the group. -->
<script lang="ts">
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { holds } from "../../list/albums";
  import type { Item } from "../../list/items";
  import MessageRow from "../MessageRow.svelte";
  import DayLine from "./DayLine.svelte";
  import EventLine from "./EventLine.svelte";

  interface Props {
    item: Item;
    group: string;
    place: number;
    count: number;
    /** The id of the message that was jumped to. */
    found: string | null;
    actions: MessageActions;
  }
  const { item, group, place, count, found, actions }: Props = $props();
</script>

{#if "entry" in item}
  <li data-item={item.id} aria-posinset={place} aria-setsize={count}>
    {#if item.dayMs !== null}<DayLine dayMs={item.dayMs} />{/if}
    <EventLine entry={item.entry} />
  </li>
{:else}
  <MessageRow row={item} {group} {place} {count} isFound={found !== null && holds(item, found)} {actions} />
{/if}

<style>
  li {
    display: flow-root;
    padding-top: 0.875rem;
  }
</style>
