<!-- What can be done with the selected messages. Stands in for the composer. -->
<script lang="ts">
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { deleteHere } from "../../conversation/deleting";
  import { useDesk } from "../../desk";
  import { isFileMessage } from "../../files/offer";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    group: string;
    actions: MessageActions;
  }
  const { group, actions }: Props = $props();

  const desk = useDesk();
  const { selection } = $derived(actions);
  const { messages } = $derived(selection);
  const files = $derived(messages.filter(isFileMessage));
  let isDeleting = $state(false);

  async function save(): Promise<void> {
    const selected = selection;
    desk.trouble = await attempt(async () => (await desk.files.saving.saveMany(group, files)) && selected.clear());
  }

  async function remove(dropUnsent: boolean): Promise<void> {
    // This bar is gone with the last selected message.
    const [from, all] = [group, messages];
    for (const { position } of all) await deleteHere(desk.api, { group: from, position }, dropUnsent);
    desk.say(t("message-deleted"));
  }
</script>

<div class="bar row in-column" role="toolbar" aria-label={t("menu-select")} data-testid="selection-bar">
  <button
    type="button"
    class="icon-button"
    aria-label={t("cancel")}
    title={t("cancel")}
    onclick={() => selection.clear()}
    data-testid="selection-cancel"
  >
    <Icon name="close" />
  </button>
  <p role="status" data-testid="selection-count">{t("selection-count", { count: messages.length })}</p>
  {#if files.length > 0}
    <button type="button" class="button small" onclick={save} data-testid="selection-save">
      <Icon name="download" size="small" />{t("selection-save")}
    </button>
  {/if}
  {#if desk.files.groups.length > 0}
    <button
      type="button"
      class="button small"
      onclick={() => (actions.forwarding = messages)}
      data-testid="selection-forward"
    >
      <Icon name="sending" size="small" />{t("menu-forward")}
    </button>
  {/if}
  <button type="button" class="button small danger" onclick={() => (isDeleting = true)} data-testid="selection-delete">
    <Icon name="trash" size="small" />{t("menu-delete")}
  </button>
</div>
{#if isDeleting}
  <ConfirmDialog
    title={t("selection-delete", { count: messages.length })}
    does={[t("selection-delete.about")]}
    doesNot={[t("message-delete-not"), ...(files.length > 0 ? [t("space-free-not")] : [])]}
    confirm={t("message-delete")}
    run={remove}
    onclose={() => (isDeleting = false)}
  />
{/if}

<style>
  .bar {
    min-height: 4.375rem;
    padding-block: 0.625rem 1rem;
  }

  p {
    flex: 1 0 auto;
    font-weight: 600;
  }
</style>
