<!-- A group's files, newest first, and whether they are downloaded and saved without asking. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { originOf } from "../../authors";
  import type { AppError } from "../../bindings/AppError";
  import type { GroupView } from "../../bindings/GroupView";
  import { useDesk } from "../../desk";
  import { FileList } from "../../files/list.svelte";
  import { type FileMessage, joinFacts, offerTitle, thumbnailUrl } from "../../files/offer";
  import { canWrite } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { formatShort, t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import Empty from "../Empty.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Panel from "../Panel.svelte";
  import Switch from "../Switch.svelte";
  import Waiting from "../Waiting.svelte";
  import AutoSaveSwitch from "./AutoSaveSwitch.svelte";
  import FileCard from "./FileCard.svelte";
  import FileIcon from "./FileIcon.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const id = untrack(() => group.id);
  const list = new FileList(desk.api.files, id);
  let failure = $state.raw<AppError | null>(null);
  /** The position of the message whose copy is about to be removed. */
  let removing = $state<number | null>(null);

  onMount(() => {
    desk.files.list = list;
    void list.loadMore();
    return () => {
      if (desk.files.list === list) desk.files.list = null;
    };
  });

  async function setFetchAll(on: boolean): Promise<void> {
    failure = await attempt(() => desk.api.files.setFetchAll(id, on));
  }

  function showMessage({ position }: FileMessage): void {
    desk.landings += 1;
    desk.openGroup(id, position);
  }

  function isRemovable(message: FileMessage): boolean {
    const { isKept, state } = desk.files.statuses.of(id, message);
    return isKept && state === "done";
  }
</script>

<Panel title={t("files-title")} testid="files-panel">
  <div class="stack">
    {#if canWrite(group)}
      <Switch
        on={group.fetchesAllFiles}
        label={t("files-fetch-all")}
        hint={t("files-fetch-all.about")}
        onchange={setFetchAll}
        testid="fetch-all"
      />
      <AutoSaveSwitch {group} />
    {/if}
    {#if failure}<ErrorText error={failure} />{/if}
    {#if list.rows.length > 0}
      <ul>
        {#each list.rows as message (message.id)}
          {@const name = offerTitle(message)}
          {@const author = originOf(message)}
          <li data-testid="files-row">
            {#if message.thumbnail === null}
              <FileCard group={id} {message} isCompact />
            {:else}
              {@const src = thumbnailUrl(message.thumbnail)}
              <FileCard group={id} {message} isCompact>
                {#snippet lead()}
                  <button
                    type="button"
                    class="bare image"
                    aria-label={t("viewer-open", { name })}
                    onclick={() => desk.files.view(id, message)}
                    data-testid="file-open"
                  >
                    <FileIcon icon="file" {src} />
                  </button>
                {/snippet}
              </FileCard>
            {/if}
            <div class="origin">
              <button
                type="button"
                class="link"
                title={t("files-show-message")}
                onclick={() => showMessage(message)}
                data-testid="files-show-message"
              >
                {joinFacts([author, formatShort(message.storedAtMs)])}
              </button>
              {#if isRemovable(message)}
                <button
                  type="button"
                  class="icon-button"
                  aria-label={t("transfer-action-of", { action: t("files-remove"), name })}
                  title={t("files-remove")}
                  onclick={() => (removing = message.position)}
                  data-testid="file-remove"
                >
                  <Icon name="trash" size="small" />
                </button>
              {/if}
            </div>
          </li>
        {/each}
      </ul>
    {:else if list.loaded}
      <Empty picture="none" title={t("files-empty")} about={t("files-empty.about")} testid="files-empty" />
    {:else if list.failure === null}
      <Waiting text={t("messages-loading")} />
    {/if}
    {#if list.failure}<ErrorText error={list.failure} />{/if}
    {#if list.more}
      <button type="button" class="button" onclick={() => list.loadMore()} data-testid="files-more">
        {t("show-more")}
      </button>
    {/if}
  </div>
</Panel>
{#if removing !== null}
  {@const position = removing}
  <ConfirmDialog
    title={t("files-remove-title")}
    warning={t("space-free-warning")}
    does={[t("files-remove-does")]}
    doesNot={[t("space-free-not")]}
    confirm={t("files-remove")}
    run={() => desk.api.files.removeCopy({ group: id, position })}
    onclose={() => (removing = null)}
  />
{/if}

<style>
  li {
    padding: 0.75rem 0 0.375rem;
    border-top: 1px solid var(--line);
  }

  .image {
    padding: 0;
    cursor: zoom-in;
  }

  .origin {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.5rem;
    min-height: 2rem;
  }

  .link {
    font-size: 0.8125rem;
    font-weight: 400;
    text-align: start;
  }

  .icon-button {
    min-width: 2rem;
    min-height: 2rem;
    margin-inline-end: -0.375rem;
  }
</style>
