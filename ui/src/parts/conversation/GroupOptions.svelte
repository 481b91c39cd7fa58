<!-- What can be chosen about a group's messages: the timer, muting, and clearing them. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { timerText } from "../../conversation/timer";
  import { useDesk } from "../../desk";
  import { canWrite, groupName } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import Icon from "../Icon.svelte";
  import TimerDialog from "./TimerDialog.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  let asking = $state<"timer" | "clear" | null>(null);

  $effect(() => {
    if (desk.groupAction !== "timer" && desk.groupAction !== "clear") return;
    asking = desk.groupAction;
    desk.groupAction = null;
  });

  async function toggleMuted(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.muteGroup(group.id, !group.muted));
  }

  async function clear(): Promise<void> {
    await desk.api.conversation.clear(group.id);
    desk.say(t("clear-done"));
  }
</script>

{#if canWrite(group)}
  <div>
    <button type="button" class="bare" onclick={() => (asking = "timer")} data-testid="choose-timer">
      <Icon name="timer" /><span>{t("timer-title")}</span><span class="hint">{timerText(group.timerSeconds)}</span>
    </button>
    <button type="button" class="bare" onclick={toggleMuted} data-testid="mute-group">
      <Icon name={group.muted ? "bell" : "muted"} /><span>{t(group.muted ? "menu-unmute" : "menu-mute")}</span>
    </button>
    <button type="button" class="bare" onclick={() => (asking = "clear")} data-testid="clear-history">
      <Icon name="trash" /><span>{t("menu-clear")}</span>
    </button>
  </div>
{/if}
{#if asking === "timer"}
  <TimerDialog {group} onclose={() => (asking = null)} />
{:else if asking === "clear"}
  <ConfirmDialog
    title={t("clear-title", { group: groupName(group) })}
    does={[t("clear-does")]}
    doesNot={[t("clear-not-others"), t("clear-not-saved")]}
    confirm={t("clear")}
    run={clear}
    onclose={() => (asking = null)}
  />
{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    width: 100%;
    min-height: 2.25rem;
    padding: 0.25rem;
  }

  button > :global(svg) {
    color: var(--ink-soft);
  }

  .hint {
    flex: none;
    margin-inline-start: auto;
  }
</style>
