<!-- Asks before a message is deleted on this device. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";

  interface Props {
    group: string;
    position: number;
    onclose: () => void;
    ondeleted?: (() => void) | undefined;
  }
  const { group, position, onclose, ondeleted }: Props = $props();

  const desk = useDesk();

  async function remove(): Promise<void> {
    // This dialog may be gone with its message before the app answers.
    const done = ondeleted;
    await desk.api.deleteMessage(group, position);
    desk.say(t("message-deleted"));
    done?.();
  }
</script>

<ConfirmDialog
  title={t("message-delete-title")}
  does={[t("message-delete-does")]}
  doesNot={[t("message-delete-not")]}
  confirm={t("message-delete")}
  run={remove}
  {onclose}
/>
