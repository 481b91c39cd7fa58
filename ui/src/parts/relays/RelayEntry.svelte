<!-- One of a group's relays: its state, and what a member can do to it. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError, GroupRelayView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { hostOf } from "../../reach";
  import { isServing, type RelayAction, relayActions } from "../../relays/list";
  import { relayName, relayStatus } from "../../relays/words";
  import { attempt } from "../../state.svelte";
  import { errorText, t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import ApproveAddresses from "./ApproveAddresses.svelte";

  interface Props {
    group: string;
    relay: GroupRelayView;
  }
  const { group, relay }: Props = $props();

  const actionKeys = { approve: "relays-approve", prefer: "relays-prefer", retire: "relays-retire" } as const;
  const desk = useDesk();
  const name = $derived(relayName(relay));
  const actions = $derived(relayActions(relay));
  const isWorking = $derived(isServing(relay) && relay.connection.state === "connected" && relay.rejection === null);
  /** A member's computer is often off, which needs no explanation. */
  const cause = $derived(relay.kind === "server" && isServing(relay) && !relay.needsApproval ? relay.error : null);
  let entry: HTMLElement | undefined = $state();
  let asked = $state<"addresses" | "approve" | "retire" | null>(null);
  /** An approval is for the address that was shown, even if a member changes it meanwhile. */
  let shownAddress = $state("");
  let failure = $state.raw<AppError | null>(null);

  async function run(action: RelayAction): Promise<void> {
    const spoken = t(`${actionKeys[action]}.done`, { name });
    const { approveRelay: approve, preferRelay: prefer, retireRelay: retire } = desk.api;
    await { approve, prefer, retire }[action]({ group, relay: action === "approve" ? shownAddress : relay.key });
    desk.say(spoken);
    await close();
  }

  async function close(): Promise<void> {
    asked = null;
    // The button that had the focus goes with the old state.
    await tick();
    entry?.focus();
  }

  async function choose(action: RelayAction): Promise<void> {
    failure = null;
    shownAddress = relay.address ?? relay.key;
    if (action === "prefer") failure = await attempt(() => run(action));
    else asked = action === "approve" && relay.unapproved !== undefined ? "addresses" : action;
  }
</script>

<li
  bind:this={entry}
  tabindex="-1"
  data-testid="group-relay"
  data-kind={relay.kind}
  data-state={relay.state}
  data-connection={relay.connection.state}
>
  <div class="words">
    <p>
      <bdi class="label">{name}</bdi>
      {#if relay.state === "preferred"}<span class="tag">{t("relays-preferred")}</span>{/if}
    </p>
    <p class="hint">
      <span class={{ good: isWorking }}>{relayStatus(relay)}</span>
      {#if relay.addedBy !== null}· {t("relays-added-by", { name: cleanName(relay.addedBy) })}{/if}
    </p>
    {#if cause !== null}<p class="hint">{errorText(cause).what}</p>{/if}
  </div>
  {#if actions.length > 0}
    <div class="row" role="group" aria-label={name}>
      {#each actions as action (action)}
        <button type="button" class="button small" onclick={() => choose(action)} data-testid="{action}-relay">
          {t(actionKeys[action])}
        </button>
      {/each}
    </div>
  {/if}
  {#if failure}<div class="failure"><ErrorText error={failure} /></div>{/if}
  {#if asked === "addresses"}
    <ApproveAddresses {group} {relay} onclose={close} />
  {:else if asked !== null}
    {const action = $derived(asked)}
    {const key = $derived(actionKeys[action])}
    <ConfirmDialog
      title={t(`${key}.title`, { name })}
      does={[t(`${key}.does`, { address: hostOf(shownAddress) })]}
      doesNot={[t(`${key}.mind`)]}
      confirm={t(key)}
      run={() => run(action)}
      onclose={() => (asked = null)}
    />
  {/if}
</li>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.375rem 0.75rem;
    padding-block: 0.5rem;
    border-top: 1px solid var(--line);
  }

  li:last-child {
    border-bottom: 1px solid var(--line);
  }

  .words {
    flex: 1 1 14rem;
    min-width: 0;
  }

  .good {
    color: var(--good);
  }

  .failure {
    width: 100%;
  }
</style>
