<!-- The relay of a group: how it stands in one sentence, a test, another one, its address
     for others, and a word about a clock that is off. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { clockSentence, connectionAction, connectionMood, connectionSentence } from "../groups";
  import { rejectionAction, rejectionText } from "../rejections";
  import { t } from "../text";
  import Icon from "./Icon.svelte";
  import RelayChange from "./RelayChange.svelte";
  import RelayCode from "./RelayCode.svelte";
  import RelayPath from "./RelayPath.svelte";
  import RelayTest from "./RelayTest.svelte";
  import EnterToken from "./access/EnterToken.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  let open = $state<"change" | "share" | "token" | null>(null);
  const clockOff = $derived(clockSentence(group));
  const hasRelay = $derived(group.relayHost !== "");
  const isOver = $derived(group.status === "notJoined");
  /** A relay in a member's app registers the group by itself. */
  const takesToken = $derived(group.rejection !== null || (hasRelay && !group.relayIsHere && group.relayOwner === null));
</script>

<section class="card small stack" aria-labelledby="relay-group-title">
  <h3 id="relay-group-title">{t("relay-of-group")}</h3>
  {#if !isOver && hasRelay}<RelayPath {group} />{/if}
  <p class={connectionMood(group)} role="status">{connectionSentence(group)}</p>
  {#if connectionAction(group)}<p class="hint">{connectionAction(group)}</p>{/if}
  {#if !isOver && group.rejection !== null}
    <p class="trouble">{rejectionText(group.rejection, null)}</p>
    <p class="hint">{rejectionAction(group.rejection)}</p>
  {/if}
  {#if clockOff}<div class="caution" data-testid="clock-off"><Icon name="clock" /><p>{clockOff}</p></div>{/if}
  {#if hasRelay}
    <dl class="facts">
      <div><dt>{t("relay-address")}</dt><dd class="mono"><bdi>{group.relayHost}</bdi></dd></div>
      {#if group.relayFoundHost !== null}<div><dt>{t("relay-found-at")}</dt><dd class="mono" data-testid="relay-found-at"><bdi>{group.relayFoundHost}</bdi></dd></div>{/if}
    </dl>
  {/if}
  {#if !isOver}
    {#if hasRelay}<RelayTest of={{ kind: "group", group: group.id }} />{/if}
    {#if hasRelay}<button type="button" class="button wide" onclick={() => (open = "share")} data-testid="share-relay"><Icon name="pair" />{t("relay-share")}</button>{/if}
    <button type="button" class="button wide" onclick={() => (open = "change")} data-testid="change-relay"><Icon name="swap" />{t("relay-change")}</button>
    {#if takesToken}<button type="button" class="button wide" onclick={() => (open = "token")} data-testid="enter-token"><Icon name="lock" />{t("token-enter")}</button>{/if}
  {/if}
</section>
{#if open === "change"}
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
