<!-- The relay of the group, and the relay that this computer can run. What a household rarely needs is folded. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import type { RelayView } from "../bindings/RelayView";
  import type { SetSettings } from "../bindings/SetSettings";
  import { useDesk } from "../desk";
  import { hostOf } from "../reach";
  import { attempt } from "../state.svelte";
  import { formatBytes, formatDate, t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Fold from "./Fold.svelte";
  import Icon from "./Icon.svelte";
  import Panel from "./Panel.svelte";
  import RelayCode from "./RelayCode.svelte";
  import RelayOfGroup from "./RelayOfGroup.svelte";
  import RelayPorts from "./RelayPorts.svelte";
  import Switch from "./Switch.svelte";
  import RelayAccess from "./access/RelayAccess.svelte";
  import RelayUsers from "./access/RelayUsers.svelte";
  import InterfaceChoice from "./reach/InterfaceChoice.svelte";
  import RelayOutside from "./reach/RelayOutside.svelte";
  import OtherRelays from "./relays/OtherRelays.svelte";

  interface Props {
    group: GroupView | null;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const relay = $derived(desk.view?.relay ?? null);
  const settings = $derived(desk.view?.settings ?? null);
  const isWanted = $derived(relay !== null && relay.state !== "off");
  let failure = $state.raw<AppError | null>(null);
  let isShared = $state(false);
  let showsUsers = $state(false);
  let panel: Panel | undefined = $state();

  async function switchTo(on: boolean): Promise<void> {
    failure = await attempt(() => desk.api.setRelayRunning({ on }));
  }

  async function chooseInterface(name: string | null): Promise<void> {
    failure = await attempt(() => desk.api.setRelayInterface({ interface: name }));
  }

  async function set(change: SetSettings): Promise<void> {
    failure = await attempt(() => desk.api.setSettings(change));
  }

  async function showUsers(show: boolean): Promise<void> {
    showsUsers = show;
    await tick();
    if (show) panel?.focus();
    else document.getElementById("open-relay-users")?.focus();
  }
</script>

{#snippet running(relay: RelayView)}
  <dl class="facts">
    <div><dt>{t("relay-waiting")}</dt><dd>{t("relay-waiting-count", { count: relay.waitingBlobs })}</dd></div>
    {#if relay.waitingInboxes > 0}<div><dt>{t("relay-waiting-for")}</dt><dd>{t("relay-waiting-devices", { count: relay.waitingInboxes })}</dd></div>{/if}
    <div><dt>{t("relay-bytes")}</dt><dd>{formatBytes(relay.storedBytes)}</dd></div>
    {#if relay.firstExpiryMs !== null}<div><dt>{t("relay-first-expiry")}</dt><dd>{formatDate(relay.firstExpiryMs)}</dd></div>{/if}
    <div><dt>{t("relay-devices")}</dt><dd>{relay.devices}</dd></div>
  </dl>
  {#if relay.addresses.length > 0}
    <h3>{t("relay-addresses")}</h3>
    <ul>
      {#each relay.addresses as address (address)}
        <li>
          <strong>{hostOf(address)}</strong>
          <CopyButton text={address} label={t("copy")} small />
        </li>
      {/each}
    </ul>
  {/if}
  <InterfaceChoice {relay} onchange={chooseInterface} />
  {#if relay.addresses.length > 0 && !group?.relayIsHere}
    <button type="button" class="button wide" onclick={() => (isShared = true)} data-testid="share-own-relay"><Icon name="pair" />{t("relay-share")}</button>
  {/if}
  <p class="hint">{t("relay-on-about", { receive: `${relay.receivePort}`, push: `${relay.pushPort}` })}</p>
{/snippet}

{#if showsUsers && relay !== null}
  <Panel bind:this={panel} title={t("access-title")} testid="relay-panel" onback={() => showUsers(false)}>
    <RelayUsers {relay} />
  </Panel>
{:else}
  <Panel title={t("relay-title")} testid="relay-panel">
    <div class="stack">
      {#if group !== null}{#key group.id}<RelayOfGroup {group} />{/key}{/if}
      {#if relay !== null}
        {const trouble = $derived(failure ?? relay.failure)}
        <section class="card small stack" aria-labelledby="relay-run-title" data-testid="relay-card" data-state={relay.state}>
          <h3 id="relay-run-title" class="visually-hidden">{t("relay-run")}</h3>
          <Switch on={isWanted} label={t("relay-run")} onchange={switchTo} disabled={relay.state === "starting"} testid="relay-switch" />
          {#if trouble}<ErrorText error={trouble} />{/if}
          {#if relay.state !== "off" || relay.receivePort > 0}<RelayAccess {relay} onopen={() => showUsers(true)} />{/if}
          {#if relay.state === "off"}
            <p class="hint">{t("relay-off-about")}</p>
          {:else if relay.state === "starting"}
            <p class="hint" role="status">{t("relay-line-starting")}</p>
          {:else if relay.state === "on" && relay.addresses.length === 0}
            <p class="hint">{t("relay-no-address")}</p>
          {/if}
        </section>
      {/if}
      <div>
        {#if group !== null && group.status !== "notJoined"}<OtherRelays {group} />{/if}
        {#if relay?.isPrivate && relay.receivePort > 0}
          <Fold title={t("relay-fold-outside")} testid="fold-outside" isNeeded={relay.outside.failure !== null}><RelayOutside outside={relay.outside} /></Fold>
        {/if}
        {#if relay !== null && settings !== null}
          <Fold title={t("network-card")} testid="fold-network">
            <Switch on={settings.announceRelay} label={t("network-announce")} onchange={(announceRelay) => set({ announceRelay })} testid="announce-relay" />
            <p class="hint">{t("network-announce-about")}</p>
            {#if relay.isAnnounced}<p class="good" role="status" data-testid="is-announced">{t("network-announced")}</p>{/if}
            <Switch on={settings.findRelays} label={t("network-find")} onchange={(findRelays) => set({ findRelays })} testid="find-relays" />
            <p class="hint">{t("network-find-about")}</p>
          </Fold>
          <!-- A relay that failed may need other ports. -->
          <Fold title={t("relay-fold-details")} testid="fold-details" isNeeded={relay.state === "failed"}>
            <Switch on={settings.startRelayWithApp} label={t("start-relay")} onchange={(startRelayWithApp) => set({ startRelayWithApp })} testid="relay-with-app" />
            {#if relay.state === "on"}{@render running(relay)}{/if}
            {#if relay.receivePort > 0}<RelayPorts {relay} />{/if}
          </Fold>
        {/if}
      </div>
    </div>
  </Panel>
{/if}
{#if isShared}<RelayCode group={null} onclose={() => (isShared = false)} />{/if}

<style>
  h3 {
    margin-top: 0.25rem;
    font-size: 0.9375rem;
  }

  /* Where both don't fit in one line, the address stays whole. */
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 0.375rem;
  }

  .good {
    color: var(--good);
    font-weight: 550;
  }

  li + li {
    margin-top: 0.5rem;
    padding-top: 0.5rem;
    border-top: 1px solid var(--line);
  }
</style>
