<!-- Invites a computer: a short code or a link, then the request that comes with it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { GroupView } from "../../bindings/GroupView";
  import { useDesk } from "../../desk";
  import { connectionAction, connectionMood, connectionSentence } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Empty from "../Empty.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import JoinRequests from "../JoinRequests.svelte";
  import RelayTest from "../RelayTest.svelte";
  import Waiting from "../Waiting.svelte";
  import AccessRejected from "../access/AccessRejected.svelte";
  import InvitationLink from "./InvitationLink.svelte";
  import ShortCode from "./ShortCode.svelte";
  import StaleRequest from "./StaleRequest.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const closedKeys = {
    accepted: "code-closed-accepted",
    cancelled: "code-closed-cancelled",
    expired: "code-closed-expired",
  } as const;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let showsLink = $state(false);
  /** Whether an invitation has been shown since the last start: only then can it have closed. */
  let wasShown = $state(false);

  // The first invitation comes by itself; after one has closed, the next one is asked for.
  if (untrack(() => group.pairing === null)) void start();

  $effect(() => {
    if (group.pairing !== null) wasShown = true;
  });

  async function start(): Promise<void> {
    failure = null;
    wasShown = false;
    failure = await attempt(() => desk.api.startPairing({ group: group.id }));
  }

  async function startRelay(): Promise<void> {
    failure = await attempt(() => desk.api.setRelayRunning({ on: true }));
  }
</script>

<div class="stack">
  {#if failure}<ErrorText error={failure} />{/if}
  <AccessRejected {group} />
  <StaleRequest {group} />
  {#if group.pairing?.requests.length}
    <JoinRequests group={group.id} requests={group.pairing.requests} />
  {:else if connectionMood(group) === "trouble"}
    <div class="stack" data-testid="pair-trouble">
      <div class="caution" role="status">
        <Icon name="failed" />
        <p><strong>{connectionSentence(group)}</strong><br />{t("pair-needs-relay")}</p>
      </div>
      {#if group.relayIsHere && desk.view?.relay.state === "off"}
        <div>
          <button type="button" class="button primary" onclick={startRelay} data-testid="start-relay">
            {t("phones-start-relay")}
          </button>
        </div>
      {:else}
        <p>{connectionAction(group)}</p>
        <RelayTest of={{ kind: "group", group: group.id }} />
      {/if}
    </div>
  {:else if group.pairing}
    <div class="invitation">
      {#if showsLink}
        {#key group.pairing.link}<InvitationLink group={group.id} pairing={group.pairing} />{/key}
      {:else}
        {#key group.pairing.link}<ShortCode {group} />{/key}
      {/if}
    </div>
    <div>
      <button
        type="button"
        class="link"
        onclick={() => (showsLink = !showsLink)}
        data-testid={showsLink ? "show-short-code" : "show-link"}
      >
        {showsLink ? t("add-by-code") : t("add-by-link")}
      </button>
    </div>
  {:else if wasShown && group.pairingClosed}
    <div class="card" role="status">
      <Empty
        picture={group.pairingClosed === "accepted" ? "joined" : "closed"}
        title={t(closedKeys[group.pairingClosed])}
        about={t("code-closed-why")}
      >
        <button type="button" class="button primary" onclick={start} data-testid="new-code">{t("code-new")}</button>
      </Empty>
    </div>
  {:else if failure}
    <div><button type="button" class="button" onclick={start} data-testid="new-code">{t("try-again")}</button></div>
  {:else}
    <Waiting text={t("code-preparing")} />
  {/if}
</div>

<style>
  /* As high as the QR code, so that the button below doesn't move when the short code arrives. */
  .invitation {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--gap);
    min-height: 18rem;
  }
</style>
