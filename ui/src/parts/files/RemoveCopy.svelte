<!-- Asks before the profile's copy of one message's files is deleted, because it may be the last. -->
<script lang="ts">
  import { useDesk } from "../../desk";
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

  const { api } = useDesk();

  async function remove(): Promise<void> {
    // The props can't be read once the dialog is closed.
    const report = onremoved;
    await api.removeFileCopy({ group, position });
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
