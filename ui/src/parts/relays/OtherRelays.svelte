<!-- The rarer things to do with a group's relays: add a server, share the address, enter a token, and
     move this computer alone. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { canWrite } from "../../groups";
  import { isServing, listedRelays } from "../../relays/list";
  import { t } from "../../text";
  import EnterToken from "../access/EnterToken.svelte";
  import Fold from "../Fold.svelte";
  import Icon from "../Icon.svelte";
  import RelayChange from "../RelayChange.svelte";
  import RelayCode from "../RelayCode.svelte";
  import AddServer from "./AddServer.svelte";

  const { group }: { group: GroupView } = $props();

  let open = $state<"add" | "change" | "share" | "token" | null>(null);
  const hasRelay = $derived(group.relayHost !== "");
  const relays = $derived(canWrite(group) ? listedRelays(group) : []);
  const isHomeInApp = $derived(
    group.relayIsHere || group.relayOwner !== null || relays.some(({ isHome, kind }) => isHome && kind !== "server"),
  );
  /** A relay in a member's app registers the group by itself. */
  const takesToken = $derived(group.rejection !== null || (hasRelay && !isHomeInApp));
  /** Then the advice above names a button in here. */
  const isNeeded = $derived(!hasRelay || group.rejection !== null || (relays.length > 0 && !relays.some(isServing)));
</script>

<Fold title={t("relay-fold-server")} testid="fold-server" {isNeeded}>
  {#if hasRelay && relays.length === 0}
    <dl class="facts">
      <div>
        <dt>{t("relay-address")}</dt>
        <dd class="mono"><bdi>{group.relayHost}</bdi></dd>
      </div>
      {#if group.relayFoundHost !== null}
        <div>
          <dt>{t("relay-found-at")}</dt>
          <dd class="mono" data-testid="relay-found-at"><bdi>{group.relayFoundHost}</bdi></dd>
        </div>
      {/if}
    </dl>
  {/if}
  {#if canWrite(group) && group.relays !== undefined}
    <p class="hint">{t("relays-add.why")}</p>
    <button type="button" class="button wide" onclick={() => (open = "add")} data-testid="add-server">
      <Icon name="plus" />{t("relays-add")}
    </button>
  {/if}
  {#if takesToken}
    <button type="button" class="button wide" onclick={() => (open = "token")} data-testid="enter-token">
      <Icon name="lock" />{t("token-enter")}
    </button>
  {/if}
  {#if hasRelay}
    <button type="button" class="button wide" onclick={() => (open = "share")} data-testid="share-relay">
      <Icon name="pair" />{t("relay-share")}
    </button>
    <p class="hint">
      {t("relay-change.why")}
      <button type="button" class="link" onclick={() => (open = "change")} data-testid="change-relay">
        {t("relay-change")}
      </button>
    </p>
  {:else}
    <button type="button" class="button wide" onclick={() => (open = "change")} data-testid="change-relay">
      <Icon name="swap" />{t("relay-change")}
    </button>
  {/if}
</Fold>
{#if open === "add"}
  <AddServer group={group.id} onclose={() => (open = null)} />
{:else if open === "change"}
  <RelayChange {group} onclose={() => (open = null)} />
{:else if open === "token"}
  <EnterToken group={group.id} onclose={() => (open = null)} />
{:else if open === "share"}
  <RelayCode group={group.id} onclose={() => (open = null)} />
{/if}
