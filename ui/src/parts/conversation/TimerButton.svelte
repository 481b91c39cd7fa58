<!-- Beside a group's name: after what time its new messages disappear. Opens the choice. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { timerText } from "../../conversation/timer";
  import { useDesk } from "../../desk";
  import { canWrite } from "../../groups";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const time = $derived(timerText(group.timerSeconds));
</script>

{#if group.timerSeconds !== null && canWrite(group)}
  <button
    type="button"
    class="tag"
    aria-label={t("timer-state", { time })}
    title={t("timer-state", { time })}
    onclick={() => (desk.groupAction = "timer")}
    data-testid="timer"
  >
    <Icon name="timer" size="small" /><span>{time}</span>
  </button>
{/if}

<style>
  button {
    display: inline-flex;
    align-items: center;
    gap: 0.25rem;
    min-height: 1.5rem;
  }

  button:hover {
    border-color: var(--accent);
  }

  /* The header is the container. The group's name needs the room. */
  @container (max-width: 28rem) {
    span {
      display: none;
    }
  }
</style>
