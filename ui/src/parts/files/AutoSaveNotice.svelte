<!-- Offers automatic saving once files have arrived, and says when its folder can't be used. -->
<script lang="ts">
  import { isWrittenHere } from "../../authors";
  import type { GroupView, MessageView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { isFileMessage } from "../../files/offer";
  import { canWrite } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
    /** The loaded messages. */
    messages: readonly MessageView[];
  }
  const { group, messages }: Props = $props();

  const desk = useDesk();
  const { api } = desk;
  const isUndecided = $derived(canWrite(group) && group.autoSave === undefined && group.autoSaveDeclined !== true);
  const newest = $derived(isUndecided ? messages.findLast(wouldBeSaved) : undefined);

  function wouldBeSaved(message: MessageView): boolean {
    return (
      isFileMessage(message) &&
      !isWrittenHere(message) &&
      message.disappearsAtMs === null &&
      message.passedOnBy === null
    );
  }

  /** Begins with the file or the album that prompted the offer, not with the whole history. */
  async function choose(): Promise<void> {
    const [id, position] = [group.id, newest?.position];
    desk.trouble = await attempt(async () => {
      const [first = null] = position === undefined ? [] : await api.albumPositions({ group: id, position });
      await api.chooseAutoSave({ group: id, from: first });
    });
  }

  async function decline(): Promise<void> {
    desk.trouble = await attempt(() => api.stopAutoSave({ group: group.id }));
  }
</script>

{#snippet chooser()}
  <button type="button" class="button small" onclick={choose} data-testid="auto-save-choose">
    {t("auto-save-choose")}
  </button>
{/snippet}

{#if group.autoSave?.trouble}
  <div class="trouble" data-testid="auto-save-trouble">
    <ErrorText error={group.autoSave.trouble} />
    <div class="end">{@render chooser()}</div>
  </div>
{:else if newest !== undefined}
  <div class="notice" data-testid="auto-save-offer">
    <p>{t("auto-save-offer")}</p>
    {@render chooser()}
    <button
      type="button"
      class="icon-button"
      aria-label={t("auto-save-offer.decline")}
      title={t("auto-save-offer.decline")}
      onclick={decline}
      data-testid="auto-save-decline"
    >
      <Icon name="close" />
    </button>
  </div>
{/if}

<style>
  .trouble {
    display: grid;
    gap: 0.5rem;
    margin-top: 0.5rem;
  }

  .end {
    justify-self: end;
  }

  .notice {
    flex-wrap: wrap;
    justify-content: end;
    gap: 0.25rem 0.5rem;
    margin-top: 0.5rem;
    padding-block: 0.25rem;
    padding-inline: 1rem 0.375rem;
  }

  p {
    flex: 1 1 10rem;
  }
</style>
