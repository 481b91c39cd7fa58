<!-- The relays of a group: the connection in one sentence, their list if there are several, and
     the ways to test, share, add and change them. -->
<script lang="ts">
  import type { GroupJson } from "../bindings/GroupJson";
  import { canWrite, clockSentence, connectionAction, connectionMood, connectionSentence } from "../groups";
  import { rejectionAction, rejectionText } from "../rejections";
  import { isWorthDiagnosing, listedRelays } from "../relays/list";
  import { namesArgs } from "../relays/words";
  import { t } from "../text";
  import Icon from "./Icon.svelte";
  import RelayChange from "./RelayChange.svelte";
  import RelayCode from "./RelayCode.svelte";
  import RelayPath from "./RelayPath.svelte";
  import RelayTest from "./RelayTest.svelte";
  import EnterToken from "./access/EnterToken.svelte";
  import AddServer from "./relays/AddServer.svelte";
  import RelayEntry from "./relays/RelayEntry.svelte";
  import StandInSwitch from "./relays/StandInSwitch.svelte";
  import WholeGroupTest from "./relays/WholeGroupTest.svelte";

  interface Props {
    group: GroupJson;
  }
  const { group }: Props = $props();

  let open = $state<"add" | "change" | "share" | "token" | null>(null);
  let testCount = $state(0);
  const clockOff = $derived(clockSentence(group));
  const hasRelay = $derived(group.relayHost !== "");
  const isOver = $derived(group.status === "notJoined");
  const relays = $derived(canWrite(group) ? listedRelays(group) : []);
  const oldMembers = $derived(group.relays?.oldMembers ?? []);
  const unannounced = $derived(group.relays?.unannouncedMembers ?? []);
  /** Then the relay's own switch is the only one that is needed. */
  const isOnlyHere = $derived(group.relayIsHere && relays.length === 0);
  const isHomeInApp = $derived(group.relayIsHere || group.relayOwner !== null || relays.some(({ isHome, kind }) => isHome && kind !== "server"));
  /** A relay in a member's app registers the group by itself. */
  const takesToken = $derived(group.rejection !== null || (hasRelay && !isHomeInApp));
</script>

<section class="card small stack" aria-labelledby="relay-group-title">
  <h3 id="relay-group-title">{relays.length > 1 ? t("relays-title") : t("relay-of-group")}</h3>
  {#if !isOver && hasRelay}<RelayPath {group} />{/if}
  <p class={connectionMood(group)} role="status">{connectionSentence(group)}</p>
  {#if connectionAction(group)}<p class="hint">{connectionAction(group)}</p>{/if}
  {#if !isOver && group.rejection !== null}
    <p class="trouble">{rejectionText(group.rejection, null)}</p>
    <p class="hint">{rejectionAction(group.rejection)}</p>
  {/if}
  {#if clockOff}<div class="caution" data-testid="clock-off"><Icon name="clock" /><p>{clockOff}</p></div>{/if}
  {#if relays.length > 0}
    <ul>{#each relays as relay (relay.key)}<RelayEntry group={group.id} {relay} />{/each}</ul>
    {#if oldMembers.length > 0}<div class="caution" data-testid="old-members"><Icon name="flag" /><p>{t("relays-old-members", namesArgs(oldMembers))}</p></div>{/if}
    {#if unannounced.length > 0}<p class="hint">{t("relays-unannounced", namesArgs(unannounced))}</p>{/if}
  {:else if hasRelay}
    <dl class="facts">
      <div><dt>{t("relay-address")}</dt><dd class="mono"><bdi>{group.relayHost}</bdi></dd></div>
      {#if group.relayFoundHost !== null}<div><dt>{t("relay-found-at")}</dt><dd class="mono" data-testid="relay-found-at"><bdi>{group.relayFoundHost}</bdi></dd></div>{/if}
    </dl>
  {/if}
  {#if canWrite(group) && group.relays !== undefined}
    {#if !isOnlyHere}<StandInSwitch group={group.id} standIn={group.relays.standIn} />{/if}
    <button type="button" class="button wide" onclick={() => (open = "add")} data-testid="add-server"><Icon name="plus" />{t("relays-add")}</button>
  {/if}
  {#if !isOver}
    {#if hasRelay}<RelayTest of={{ kind: "group", group: group.id }} onstart={() => (testCount += 1)} />{/if}
    {#key testCount}{#if testCount > 0 && isWorthDiagnosing(group)}<WholeGroupTest group={group.id} />{/if}{/key}
    {#if hasRelay}<button type="button" class="button wide" onclick={() => (open = "share")} data-testid="share-relay"><Icon name="pair" />{t("relay-share")}</button>{/if}
    <button type="button" class="button wide" onclick={() => (open = "change")} data-testid="change-relay"><Icon name="swap" />{t("relay-change")}</button>
    {#if takesToken}<button type="button" class="button wide" onclick={() => (open = "token")} data-testid="enter-token"><Icon name="lock" />{t("token-enter")}</button>{/if}
  {/if}
</section>
{#if open === "add"}
  <AddServer group={group.id} onclose={() => (open = null)} />
{:else if open === "change"}
  <RelayChange {group} onclose={() => (open = null)} />
{:else if open === "token"}
  <EnterToken group={group.id} onclose={() => (open = null)} />
{:else if open === "share"}
  <RelayCode group={group.id} onclose={() => (open = null)} />
{/if}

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
