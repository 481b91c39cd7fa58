<!-- A group without messages: what to do next, where anything can be done. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { canPair, deviceCount } from "../groups";
  import type { ChatEvent } from "../list/items";
  import { t } from "../text";
  import EventLine from "./conversation/EventLine.svelte";
  import Empty from "./Empty.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
    /** What happened to the group, oldest first. */
    events: ChatEvent[];
  }
  const { group, events }: Props = $props();

  const EVENTS_SHOWN = 3;
  const desk = useDesk();
  const state = $derived(!canPair(group) ? "ended" : deviceCount(group) > 1 ? "group" : group.status === "new" ? "new" : "alone");
  const pictures = { alone: "ask", ended: "none", group: "wait", new: "wait" } as const;
  const titleKeys = { alone: "empty-alone", ended: "empty-ended", group: "empty-group", new: "empty-new" } as const;
  const aboutKeys = { alone: "empty-alone-about", ended: "empty-ended-about", group: "empty-group-about", new: "empty-new-about" } as const;
</script>

<Empty picture={pictures[state]} title={t(titleKeys[state])} about={t(aboutKeys[state])} testid="empty-group">
  {#if state === "alone" || state === "new"}
    <div class="ways">
      <button type="button" class="button primary" onclick={() => desk.addDevice(group.id)} data-testid="pair-first">
        <Icon name="pair" />{t("pair-device")}
      </button>
    </div>
  {/if}
  {#each events.slice(-EVENTS_SHOWN) as entry, index (index)}<EventLine {entry} />{/each}
</Empty>

<style>
  .ways {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 0.5rem;
  }
</style>
