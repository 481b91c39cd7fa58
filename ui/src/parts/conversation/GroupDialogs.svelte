<!-- The dialogs about all messages of the open group, which its menu, header and panel ask for. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import TimerDialog from "./TimerDialog.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();

  function onclose(): void {
    desk.groupAction = null;
  }

  async function clear(dropUnsent: boolean): Promise<void> {
    await desk.api.clearHistory({ group: group.id, dropUnsent });
    desk.say(t("clear-done"));
  }
</script>

{#if desk.groupAction === "timer"}
  <TimerDialog {group} {onclose} />
{:else if desk.groupAction === "clear"}
  <ConfirmDialog
    title={t("clear-title", { group: groupName(group) })}
    does={[t("clear-does")]}
    doesNot={[t("clear-not-others"), t("clear-not-saved")]}
    confirm={t("clear")}
    run={clear}
    {onclose}
  />
{/if}
