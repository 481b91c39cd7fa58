<!-- Asks before the profile's copy of one message's files is deleted, because it may be the last. -->
<script lang="ts">
  import type { AppError } from "../../bindings";
  import { useDesk } from "../../desk";
  import { hasCopyStayed } from "../../files/status";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";

  interface Props {
    group: string;
    position: number;
    name: string;
    onremoved?: () => void;
    onclose: () => void;
  }
  const { group, position, name, onremoved, onclose }: Props = $props();

  const STILL_NEEDED: AppError = { code: "file-unavailable", args: {}, reason: "copyNeeded" };
  const { api } = useDesk();

  async function remove(): Promise<void> {
    // The props can't be read once the dialog is closed.
    const [at, report] = [{ group, position }, onremoved];
    await api.removeFileCopy(at);
    if (hasCopyStayed(await api.fileStatus(at))) throw STILL_NEEDED;
    report?.();
  }
</script>

<ConfirmDialog
  title={t("files-remove-title")}
  warning={t("files-remove-warning")}
  does={[t("files-remove-does", { name })]}
  doesNot={[t("space-free-not")]}
  confirm={t("files-remove")}
  run={remove}
  {onclose}
/>
