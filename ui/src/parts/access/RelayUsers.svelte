<!-- Who may use the relay on this computer: private or open, own groups and allowed ones. -->
<script lang="ts">
  import { tick, untrack } from "svelte";
  import type { AllowedGroup } from "../../bindings/AllowedGroup";
  import type { AppError } from "../../bindings/AppError";
  import type { RelayUsers } from "../../bindings/RelayUsers";
  import type { RelayView } from "../../bindings/RelayView";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { formatBytes, formatDate, t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Switch from "../Switch.svelte";
  import Waiting from "../Waiting.svelte";
  import AllowGroup from "./AllowGroup.svelte";
  import MakePrivate from "./MakePrivate.svelte";

  interface Props {
    relay: RelayView;
  }
  const { relay }: Props = $props();

  const desk = useDesk();
  let users = $state.raw<RelayUsers | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let dialog = $state<"allow" | "private" | "open" | null>(null);
  let revoking = $state<string | null>(null);
  let allowButton: HTMLButtonElement | undefined = $state();
  let requests = 0;
  const ownGroups = $derived(
    desk.view?.groups.filter((group) => group.relayIsHere && group.status !== "notJoined") ?? [],
  );
  /** Every view has a new `relay` object, but only these values affect the list. */
  const revision = $derived([relay.state, relay.isPrivate, relay.devices, relay.storedBytes].join());

  $effect(() => {
    void revision;
    untrack(() => void load());
  });

  async function load(): Promise<void> {
    const request = (requests += 1);
    const refused = await attempt(async () => {
      const answer = await desk.api.relayUsers();
      if (request === requests) users = answer;
    });
    if (request === requests) failure = refused;
  }

  function closeDialog(): void {
    dialog = null;
    void load();
  }

  async function revoke(name: string): Promise<void> {
    await desk.api.revokeGroup({ name });
    revoking = null;
    desk.say(t("revoked", { name: cleanName(name) }));
    await load();
    // The button that opened the dialog has gone with its row.
    await tick();
    allowButton?.focus();
  }

  function usage({ devices, devicesMax, bytes, bytesMax }: AllowedGroup): string {
    return t("access-usage", { devices, devicesMax, bytes: formatBytes(bytes), bytesMax: formatBytes(bytesMax) });
  }
</script>

<div class="stack" data-testid="relay-users">
  <div>
    <Switch
      on={relay.isPrivate}
      label={t("access-switch")}
      onchange={(on) => (dialog = on ? "private" : "open")}
      testid="private-switch"
    />
    <p class="hint">{t(relay.isPrivate ? "access-private-about" : "access-open-about")}</p>
  </div>
  {#if failure}
    <ErrorText error={failure} />
    <div><button type="button" class="button" onclick={load}>{t("try-again")}</button></div>
  {:else if users === null}
    <Waiting text={t("access-loading")} />
  {:else}
    <section class="card small stack" aria-labelledby="access-own" data-testid="own-groups">
      <h3 id="access-own">{t("access-own")}</h3>
      {#if ownGroups.length === 0}
        <p class="hint">{t("access-own-none")}</p>
      {:else}
        <div>
          <ul class="own">
            {#each ownGroups as group (group.id)}<li title={groupName(group)}><bdi>{groupName(group)}</bdi></li>{/each}
          </ul>
          <p class="hint">
            {t("access-own-usage", { devices: users.own.devices, bytes: formatBytes(users.own.bytes) })}
          </p>
        </div>
      {/if}
    </section>
    <section class="card small stack" aria-labelledby="access-others">
      <h3 id="access-others">{t("access-others")}</h3>
      <ul class="allowed">
        {#each users.allowed as allowed (allowed.name)}
          {const name = $derived(cleanName(allowed.name))}
          <li data-testid="allowed-group">
            <div class="row">
              <strong><bdi>{name}</bdi></strong>
              <button
                type="button"
                class="button small danger"
                onclick={() => (revoking = allowed.name)}
                aria-label={t("revoke-of", { name })}
                data-testid="revoke-group"
              >
                {t("revoke")}
              </button>
            </div>
            <p class="hint">{usage(allowed)}</p>
            <p class="hint">{t("access-since", { date: formatDate(allowed.createdAtMs) })}</p>
          </li>
        {:else}
          <li class="hint">{t("access-others-none")}</li>
        {/each}
      </ul>
      {#if !users.isPrivate && users.unknownDevices > 0}<p class="hint" data-testid="unknown-devices">
          {t("access-unknown", { count: users.unknownDevices })}
        </p>{/if}
      <button
        type="button"
        class="button wide"
        bind:this={allowButton}
        onclick={() => (dialog = "allow")}
        data-testid="allow-group"
      >
        <Icon name="plus" />{t("allow-group")}
      </button>
    </section>
  {/if}
</div>
{#if dialog === "allow"}
  <AllowGroup onclose={closeDialog} />
{:else if dialog === "private"}
  <MakePrivate onclose={closeDialog} />
{:else if dialog === "open"}
  <ConfirmDialog
    title={t("access-open-title")}
    does={[t("access-open-does")]}
    doesNot={[t("access-open-not")]}
    confirm={t("access-open-do")}
    run={() => desk.api.setRelayPrivate({ isPrivate: false, keepDevices: false })}
    onclose={closeDialog}
  />
{:else if revoking !== null}
  {const name = $derived(revoking)}
  <ConfirmDialog
    title={t("revoke-title", { name: cleanName(name) })}
    does={[t("revoke-does-token"), t("revoke-does-devices")]}
    doesNot={[t("revoke-not-group"), t("revoke-not-final")]}
    confirm={t("revoke")}
    run={() => revoke(name)}
    onclose={() => (revoking = null)}
  />
{/if}

<style>
  .row {
    justify-content: space-between;
    gap: 0.25rem 0.625rem;
    margin-bottom: 0.25rem;
  }

  .own li {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .allowed li + li {
    margin-top: 0.625rem;
    padding-top: 0.625rem;
    border-top: 1px solid var(--line);
  }
</style>
