<!-- The dialog that is open about a message. It follows the message, and closes when that is gone. -->
<script lang="ts">
  import type { GroupView, MessageView } from "../../bindings";
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { keepersWarning } from "../../conversation/changes";
  import { useDesk } from "../../desk";
  import { isFileMessage } from "../../files/offer";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import DeleteMessage from "../DeleteMessage.svelte";
  import DeliveryDetail from "../DeliveryDetail.svelte";
  import ForwardDialog from "./ForwardDialog.svelte";
  import ReactionPicker from "./ReactionPicker.svelte";

  interface Props {
    group: GroupView;
    messages: readonly MessageView[];
    actions: MessageActions;
  }
  const { group, messages, actions }: Props = $props();

  const desk = useDesk();
  const dialog = $derived(actions.dialog);
  const message = $derived(dialog === null ? undefined : messages.find(({ id }) => id === dialog?.id));

  $effect(() => {
    if (message === undefined) onclose();
  });

  function onclose(): void {
    actions.dialog = null;
  }

  async function deleteForEveryone(position: number): Promise<void> {
    await desk.api.deleteForEveryone({ group: group.id, position });
    desk.say(t("delete-everywhere-done"));
  }

  function endForwarding(isForwarded: boolean): void {
    actions.forwarding = null;
    if (isForwarded) actions.selection.clear();
  }
</script>

{#if actions.forwarding !== null}<ForwardDialog
    group={group.id}
    messages={actions.forwarding}
    onclose={endForwarding}
  />{/if}
{#if dialog !== null && message !== undefined}
  {#if dialog.kind === "react"}
    <ReactionPicker {message} at={dialog.at} onpick={(emoji) => actions.toggleReaction(message, emoji)} {onclose} />
  {:else if dialog.kind === "details"}
    <DeliveryDetail group={group.id} {message} {onclose} />
  {:else if dialog.kind === "delete"}
    <DeleteMessage group={group.id} {message} {onclose} />
  {:else}
    <ConfirmDialog
      title={t("delete-everywhere-title")}
      warning={keepersWarning(group, "delete")}
      does={[t("delete-everywhere-does"), ...(isFileMessage(message) ? [t("delete-everywhere-files")] : [])]}
      doesNot={[t("delete-everywhere-not")]}
      confirm={t("delete-everywhere")}
      run={() => deleteForEveryone(message.position)}
      {onclose}
    />
  {/if}
{/if}
