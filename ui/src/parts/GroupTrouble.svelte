<!-- Above the composer: what is wrong with this group or this computer right now and needs
     a person, with the way to where it can be mended. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { keepRunningSentence, LEAVING_MS } from "../devices";
  import { canPair, clockSentence, connectionAction, pathBlocked } from "../groups";
  import { lasting } from "../lasting.svelte";
  import { cleanName } from "../names";
  import { relayInUse } from "../relays/list";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Icon from "./Icon.svelte";
  import Notice from "./Notice.svelte";
  import AccessRejected from "./access/AccessRejected.svelte";
  import StaleRequest from "./add_device/StaleRequest.svelte";
  import ApprovalOffer from "./relays/ApprovalOffer.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const droppedKeys = { groupFull: "admission-dropped-full", removed: "admission-dropped-removed" } as const;
  const cohesionKeys = {
    whole: null,
    unlisted: "cohesion-unlisted",
    admissionVoid: "cohesion-admission-void",
    cutOff: "cohesion-cut-off",
  } as const;
  const desk = useDesk();
  const cohesionKey = $derived(cohesionKeys[group.cohesion]);
  /** Whether leaving may be the way on; that is asked for beside the members. */
  const isAdrift = $derived(group.cohesion === "admissionVoid" || group.cohesion === "cutOff");
  const clockOff = $derived(clockSentence(group));
  const isRelayOff = $derived(group.relayIsHere && desk.view?.relay.state === "off" && relayInUse(group) === undefined);
  const keepRunning = $derived(keepRunningSentence(group));
  const isWaiting = lasting(() => keepRunning !== null, () => LEAVING_MS);

  async function startRelay(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.setRelayRunning({ on: true }));
  }
</script>

{#if canPair(group) && isRelayOff}
  <div class="caution in-column" data-testid="relay-off-banner">
    <Icon name="relay" />
    <p>{t("relay-off-banner")}</p>
    <button type="button" class="button small" onclick={startRelay} data-testid="start-relay">{t("phones-start-relay")}</button>
  </div>
{:else if canPair(group) && pathBlocked(group) !== null}
  <div class="caution in-column" role="status" data-testid="relay-advice"><Icon name="relay" /><p>{connectionAction(group)}</p></div>
{:else if isWaiting.current}
  <p class="hint in-column waiting" data-testid="keep-running">{keepRunning}</p>
{/if}
{#if canPair(group)}
  <div class="in-column"><AccessRejected {group} /><StaleRequest {group} offersCode /></div>
  <ApprovalOffer {group} />
{/if}
{#if group.foundAgain !== null}
  <div class="in-column">
    <Notice text={t("relay-found-again", { host: group.foundAgain })} onclose={() => desk.api.noteFoundAgain({ group: group.id })} testid="found-again" />
  </div>
{/if}
{#if canPair(group) && group.inboxOverdue}
  <div class="caution in-column" role="status" data-testid="inbox-overdue"><Icon name="flag" /><p>{t("inbox-overdue-banner")}</p></div>
{/if}
{#if clockOff}
  <div class="caution in-column" data-testid="clock-banner">
    <Icon name="clock" />
    <p>{clockOff}</p>
  </div>
{/if}
{#if cohesionKey}
  <div class="caution in-column" role="status" data-testid="cohesion-banner">
    <Icon name="flag" />
    <p>{t(cohesionKey)}</p>
    {#if isAdrift && desk.panel !== "members"}
      <button type="button" class="button small" onclick={() => desk.toggle("members")} data-testid="members-from-banner">{t("shortcut-members")}</button>
    {/if}
  </div>
{/if}
{#if group.droppedAdmission}
  <div class="caution in-column" role="status" data-testid="admission-dropped">
    <Icon name="flag" />
    <p>{t(droppedKeys[group.droppedAdmission.reason], { name: cleanName(group.droppedAdmission.name) })}</p>
  </div>
{/if}
{#if group.issueCount > 0}
  <div class="caution in-column" data-testid="issue-banner">
    <Icon name="flag" />
    <p>{t("issues-in-group", { count: group.issueCount })}</p>
    <button type="button" class="button small" onclick={() => desk.go({ at: "issues" })} data-testid="show-issues">{t("issues-look")}</button>
  </div>
{/if}

<style>
  .caution,
  .waiting {
    margin-top: 0.5rem;
  }
</style>
