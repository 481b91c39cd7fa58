<!-- The relays of a group: the header's sentence, their list if there are several, and
     the way to test them. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { clock } from "../clock.svelte";
  import { headline } from "../devices";
  import { canWrite, clockSentence, connectionAction } from "../groups";
  import { rejectionAction, rejectionText } from "../rejections";
  import { isWorthDiagnosing, listedRelays } from "../relays/list";
  import { namesArgs } from "../relays/words";
  import { t } from "../text";
  import Icon from "./Icon.svelte";
  import RelayPath from "./RelayPath.svelte";
  import RelayTest from "./RelayTest.svelte";
  import RelayEntry from "./relays/RelayEntry.svelte";
  import StandInSwitch from "./relays/StandInSwitch.svelte";
  import WholeGroupTest from "./relays/WholeGroupTest.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  let testCount = $state(0);
  const line = $derived(headline(group, clock.nowMs));
  const clockOff = $derived(clockSentence(group));
  const hasRelay = $derived(group.relayHost !== "");
  const isOver = $derived(group.status === "notJoined");
  const relays = $derived(canWrite(group) ? listedRelays(group) : []);
  const oldMembers = $derived(group.relays?.oldMembers ?? []);
  const unannounced = $derived(group.relays?.unannouncedMembers ?? []);
  /** Then the relay's own switch is the only one that is needed. */
  const isOnlyHere = $derived(group.relayIsHere && relays.length === 0);
</script>

<section class="card small stack" aria-labelledby="relay-group-title">
  <h3 id="relay-group-title">{relays.length > 1 ? t("relays-title") : t("relay-of-group")}</h3>
  {#if !isOver && hasRelay}<RelayPath {group} />{/if}
  <p class={line.mood} role="status" data-testid="relay-state">{line.sentence}</p>
  {#if connectionAction(group)}<p class="hint">{connectionAction(group)}</p>{/if}
  {#if !isOver && group.rejection !== null}
    <p class="trouble">{rejectionText(group.rejection, null)}</p>
    <p class="hint">{rejectionAction(group.rejection)}</p>
  {/if}
  {#if clockOff}<div class="caution" data-testid="clock-off">
      <Icon name="clock" />
      <p>{clockOff}</p>
    </div>{/if}
  {#if relays.length > 0}
    <ul>
      {#each relays as relay (relay.key)}<RelayEntry group={group.id} {relay} />{/each}
    </ul>
    {#if oldMembers.length > 0}<div class="caution" data-testid="old-members">
        <Icon name="flag" />
        <p>{t("relays-old-members", namesArgs(oldMembers))}</p>
      </div>{/if}
    {#if unannounced.length > 0}<p class="hint">{t("relays-unannounced", namesArgs(unannounced))}</p>{/if}
  {/if}
  {#if canWrite(group) && group.relays !== undefined && !isOnlyHere}<StandInSwitch
      group={group.id}
      standIn={group.relays.standIn}
    />{/if}
  {#if !isOver}
    {#if hasRelay}<RelayTest of={{ kind: "group", group: group.id }} onstart={() => (testCount += 1)} />{/if}
    {#key testCount}{#if testCount > 0 && isWorthDiagnosing(group)}<WholeGroupTest group={group.id} />{/if}{/key}
  {/if}
</section>

<style>
  .trouble {
    color: var(--caution);
    font-weight: 550;
  }

  .good {
    color: var(--good);
    font-weight: 550;
  }
</style>
