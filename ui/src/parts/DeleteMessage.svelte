<!-- Asks before a message is deleted on this device. -->
<script lang="ts">
  import type { MessageView } from "../bindings/MessageView";
  import { deleteHere } from "../conversation/deleting";
  import { useDesk } from "../desk";
  import { isFileMessage } from "../files/offer";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";

  interface Props {
    group: string;
    message: MessageView;
    onclose: () => void;
    ondeleted?: (() => void) | undefined;
  }
  const { group, message, onclose, ondeleted }: Props = $props();

  const desk = useDesk();
  const hasFiles = $derived(isFileMessage(message));

  async function remove(dropUnsent: boolean): Promise<void> {
    // This dialog may be gone with its message before the app answers.
    const done = ondeleted;
    await deleteHere(desk.api, { group, position: message.position }, dropUnsent);
    desk.say(t("message-deleted"));
    done?.();
  }
</script>

<ConfirmDialog
  title={t("message-delete-title")}
  does={[t("message-delete-does"), ...(hasFiles ? [t("message-delete-files")] : [])]}
  doesNot={[t("message-delete-not"), ...(hasFiles ? [t("space-free-not")] : [])]}
  confirm={t("message-delete")}
  run={remove}
  {onclose}
/>
