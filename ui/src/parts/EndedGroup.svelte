<!-- In place of the composer of a group that this device is no longer in, or is leaving:
     what happened, what that means here, and the way to what is left. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { canRejoin, connectionSentence, endedSentence } from "../groups";
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import GroupEnding from "./GroupEnding.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const draft = $derived(desk.drafts.text(group.id, group.draft).trim());
</script>

<section aria-label={connectionSentence(group)} data-testid="ended-group" data-status={group.status}>
  <div class="in-column">
    <div class="words">
      <p class="what" role="status"><Icon name="lock" />{connectionSentence(group)}</p>
      <p class="hint">{endedSentence(group)}</p>
    </div>
    <div class="row">
      {#if canRejoin(group)}
        <button type="button" class="button primary" onclick={() => desk.go({ at: "join", group: group.id })} data-testid="join-again">{t("join-again")}</button>
      {/if}
      <GroupEnding {group} isFramed />
    </div>
    {#if draft !== ""}
      <div class="row">
        <p class="hint">{t("composer-unsent")}</p>
        <CopyButton text={draft} label={t("composer-unsent-copy")} testid="copy-draft" small />
      </div>
    {/if}
  </div>
</section>

<style>
  section {
    padding: 1rem 0;
    border-top: 1px solid var(--line);
    background: var(--desk);
  }

  .in-column {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 0.75rem 1.5rem;
  }

  .words {
    flex: 1 1 20rem;
  }

  .what {
    display: flex;
    align-items: start;
    gap: 0.5rem;
    font-weight: 600;
  }

  .what > :global(svg) {
    margin-top: 0.125rem;
  }
</style>
