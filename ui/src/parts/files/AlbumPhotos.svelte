<!-- One line of an album's grid. The caption stands above the first, Save all and the time below the last. -->
<script lang="ts">
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { useDesk } from "../../desk";
  import { folderName } from "../../files/status";
  import { ALBUM_PX, type AlbumLine } from "../../list/albums";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import MessageFacts from "../conversation/MessageFacts.svelte";
  import FailedActions from "../FailedActions.svelte";
  import Icon from "../Icon.svelte";
  import MessageText from "../MessageText.svelte";
  import AlbumTile from "./AlbumTile.svelte";

  interface Props {
    group: string;
    line: AlbumLine;
    actions: MessageActions;
  }
  const { group, line, actions }: Props = $props();

  const desk = useDesk();
  const { album, photos, columns } = $derived(line);
  const isFirst = $derived(album[0] === photos[0]);
  const caption = $derived(photos[0]?.caption ?? "");
  const last = $derived(album.at(-1) === photos.at(-1) ? album.at(-1) : undefined);
  /** The photo whose delivery stands for the album's: one that failed, or else the last. */
  const reported = $derived(last && (album.find(({ delivery }) => delivery?.state === "failed") ?? last));
  const savedIn = $derived.by(() => {
    const paths = last === undefined ? [] : album.map((photo) => desk.files.statuses.of(group, photo).saved[0]);
    return paths.includes(undefined) ? undefined : paths[0];
  });

  async function saveAll(): Promise<void> {
    const [from, photo] = [group, last];
    if (photo !== undefined) desk.trouble = await attempt(() => desk.files.saving.saveAlbum(from, photo));
  }
</script>

<div class={["album", { first: isFirst && caption === "" }]} style:width="{ALBUM_PX}px" data-testid="album">
  {#if caption !== ""}<div class="caption"><MessageText text={caption} /></div>{/if}
  <div class="line" style:grid-template-columns="repeat({columns}, minmax(0, 1fr))">
    {#each photos as photo (photo.id)}<AlbumTile {group} message={photo} side={ALBUM_PX / columns} {actions} />{/each}
  </div>
  {#if reported !== undefined}
    <div class="end">
      <button type="button" class="button small" onclick={saveAll} data-testid="album-save">
        <Icon name="download" size="small" />{t("album-save")}
      </button>
      {#if savedIn !== undefined}<span class="hint" data-testid="album-saved">
          {t("transfer-saved", { folder: folderName(savedIn) })}
        </span>{/if}
      <MessageFacts message={reported} {actions} />
    </div>
    <!-- A failed upload has its actions in the viewer. -->
    {#if reported.delivery?.state === "failed" && reported.delivery.reason !== "upload"}
      <FailedActions {group} message={reported} />
    {/if}
  {/if}
</div>

<style>
  .album {
    max-width: 100%;
  }

  .first {
    padding-top: 0.375rem;
  }

  .caption {
    padding-bottom: 0.375rem;
  }

  .line {
    display: grid;
    gap: 0.1875rem;
    padding-bottom: 0.1875rem;
  }

  .end {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.5rem;
    padding-block: 0.25rem;
  }

  .end > :global(footer) {
    margin-inline-start: auto;
  }
</style>
