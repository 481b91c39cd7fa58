<!-- What can be chosen about a group's messages: the timer, muting, and clearing them. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { timerText } from "../../conversation/timer";
  import { useDesk } from "../../desk";
  import { canWrite } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();

  async function toggleMuted(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.muteGroup({ group: group.id, on: !group.muted }));
  }
</script>

{#if canWrite(group)}
  <div>
    <button type="button" class="bare" onclick={() => (desk.groupAction = "timer")} data-testid="choose-timer">
      <Icon name="timer" /><span>{t("timer-title")}</span><span class="hint">{timerText(group.timerSeconds)}</span>
    </button>
    <button type="button" class="bare" onclick={toggleMuted} data-testid="mute-group">
      <Icon name={group.muted ? "bell" : "muted"} /><span>{t(group.muted ? "menu-unmute" : "menu-mute")}</span>
    </button>
    <button type="button" class="bare" onclick={() => (desk.groupAction = "clear")} data-testid="clear-history">
      <Icon name="trash" /><span>{t("menu-clear")}</span>
    </button>
  </div>
{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    width: 100%;
    min-height: 2.25rem;
    padding-block: 0.25rem;
    padding-inline: 1.1875rem 0.25rem;
  }

  button > :global(svg) {
    color: var(--ink-soft);
  }

  .hint {
    flex: none;
    margin-inline-start: auto;
  }
</style>
