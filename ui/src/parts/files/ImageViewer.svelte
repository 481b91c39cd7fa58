<!-- One image, as large as the window allows. The thumbnail stands in until the app has decoded the
     file. The arrow keys go to the neighbours, or scroll an image that is shown at its full size.
     Of a video or a format that the app doesn't decode, it shows only the thumbnail. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { asAppError } from "../../api";
  import type { AppError } from "../../bindings/AppError";
  import type { ImageView } from "../../bindings/ImageView";
  import { useDesk } from "../../desk";
  import { creditOf } from "../../files/credit";
  import type { Viewing } from "../../files/viewing.svelte";
  import { isDecodable, isPhotoOrVideo, isVideo, joinFacts, offerTitle, thumbnailUrl } from "../../files/offer";
  import { attempt } from "../../state.svelte";
  import { formatShort, t, textDirection } from "../../text";
  import { latinKey } from "../../text_input";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import FileCard from "./FileCard.svelte";
  import MediaMark from "./MediaMark.svelte";

  interface Props {
    viewing: Viewing;
  }
  const props: Props = $props();

  const desk = useDesk();
  /** Up to this size, viewing an image also downloads it. The size is the sender's choice. */
  const FETCH_BYTES_MAX = 100 * 1024 * 1024;
  /** An image that the arrows pass within this time isn't downloaded. */
  const PASSING_MS = 700;
  const viewing = untrack(() => props.viewing);
  const { group, message: opened } = viewing;
  let image = $state.raw<ImageView | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let isZoomed = $state(false);
  let stage: HTMLElement | undefined = $state();
  /** One image is decoded at a time, so that those that a held arrow key passes are skipped. */
  let decoding = Promise.resolve();

  const { message, positions } = $derived(viewing);
  const canDecode = $derived(isDecodable(message));
  const isReadable = $derived(desk.files.statuses.of(group, message).isReadable);

  $effect(() => {
    if (viewing.isGone) desk.files.viewing = null;
  });

  $effect(() => {
    const { position, bytes } = message;
    // Reading a saved file can find that it has gone, which makes this run again.
    if (!canDecode || isReadable || bytes > FETCH_BYTES_MAX) return;
    const download = (): void => {
      const { state } = desk.files.statuses.of(group, message);
      if (state !== "offered" && state !== "done") return;
      // If this fails, the card still has its Download button, which reports why.
      void desk.api.fetchFile({ group, position }).catch(() => undefined);
    };
    if (message === opened) return untrack(download);
    const timer = setTimeout(download, PASSING_MS);
    return () => clearTimeout(timer);
  });

  $effect(() => {
    image = null;
    failure = null;
    isZoomed = false;
    if (!canDecode || !isReadable) return;
    let isShown = true;
    const at = { group, position: message.position };
    decoding = decoding
      .then(async () => {
        const decoded = isShown ? await desk.api.viewImage(at) : null;
        if (isShown) image = decoded;
      })
      .catch((thrown: unknown) => {
        if (isShown) failure = asAppError(thrown);
      });
    return () => (isShown = false);
  });

  async function step(by: number): Promise<void> {
    const before = message;
    await viewing.step(by);
    if (message !== before) desk.say(offerTitle(message));
  }

  function toggleZoom(): void {
    isZoomed = !isZoomed && image !== null;
    if (isZoomed) stage?.focus();
  }

  async function saveAs(): Promise<void> {
    failure = await attempt(() => desk.files.saving.run("saveAs", group, message));
  }

  async function copy(): Promise<void> {
    failure = await attempt(() => desk.files.saving.copy(group, message));
  }

  function handleKey(event: KeyboardEvent): void {
    const forward = textDirection() === "rtl" ? -1 : 1;
    const letter = event.ctrlKey || event.metaKey ? latinKey(event) : null;
    if (document.querySelectorAll("dialog[open]").length > 1) return;
    if (letter === "s") void saveAs();
    else if (letter === "c" && getSelection()?.toString() === "") void copy();
    else if (event.key === "ArrowRight" && !isZoomed) void step(forward);
    else if (event.key === "ArrowLeft" && !isZoomed) void step(-forward);
    else return;
    event.preventDefault();
  }
</script>

<svelte:window onkeydown={handleKey} />

{#snippet arrow(by: 1 | -1, label: string, testid: string)}
  <!-- Not `disabled`: at the last image the button would lose the focus. -->
  <button
    type="button"
    class="icon-button"
    aria-label={label}
    title={label}
    aria-disabled={viewing.neighbour(by) === undefined}
    onclick={() => step(by)}
    data-testid={testid}
  >
    <Icon name={by === 1 ? "forward" : "back"} />
  </button>
{/snippet}

{#if isPhotoOrVideo(message)}
  {const place = $derived(
    t("viewer-place", { place: positions.indexOf(message.position) + 1, count: positions.length }),
  )}
  <Dialog
    title={joinFacts([...creditOf(message), formatShort(message.storedAtMs), positions.length > 1 ? place : null])}
    onclose={() => (desk.files.viewing = null)}
    testid="viewer"
    isFull
  >
    <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
    <div
      class={["stage", { zoomed: isZoomed, fixed: !canDecode }]}
      bind:this={stage}
      role="group"
      aria-label={t("file-picture")}
      tabindex={isZoomed ? 0 : -1}
      onclick={toggleZoom}
    >
      {#if message.thumbnail}<img
          src={image?.src ?? thumbnailUrl(message.thumbnail)}
          alt={offerTitle(message)}
          draggable="false"
          style:max-width="{(image ?? message.thumbnail).width}px"
          data-testid={image === null ? "viewer-thumbnail" : "viewer-image"}
        />{:else}<MediaMark {message} />{/if}
    </div>
    {#if !canDecode}<p class="hint" data-testid="viewer-note">
        {t(isVideo(message) ? "viewer-video" : "viewer-other-format")}
      </p>{/if}
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="bar">
      <div class="about">
        {#key message.position}<FileCard {group} {message} isCompact={canDecode} isViewed />{/key}
      </div>
      <div class="tools">
        <button
          type="button"
          class="icon-button"
          aria-label={t("copy")}
          title={t("copy")}
          onclick={copy}
          data-testid="viewer-copy"
        >
          <Icon name="copy" />
        </button>
        {@render arrow(-1, t("viewer-previous"), "viewer-previous")}
        {@render arrow(1, t("viewer-next"), "viewer-next")}
        <button
          type="button"
          class="icon-button"
          aria-label={t("viewer-zoom")}
          title={t("viewer-zoom")}
          aria-pressed={isZoomed}
          aria-disabled={image === null}
          onclick={toggleZoom}
          data-testid="viewer-zoom"
        >
          <Icon name="search" />
        </button>
      </div>
    </div>
  </Dialog>
{/if}

<style>
  .stage {
    position: relative;
    flex: 1 0 8rem;
    overflow: auto;
    border-radius: var(--radius-small);
    background: var(--desk);
    cursor: zoom-in;
  }

  .fixed {
    cursor: default;
  }

  img {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: auto;
    object-fit: contain;
  }

  .zoomed {
    display: grid;
    min-height: 0;
    cursor: zoom-out;
  }

  .zoomed img {
    position: static;
    width: auto;
    height: auto;
  }

  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    justify-content: space-between;
    gap: 0 1rem;
    margin-bottom: -0.5rem;
  }

  .about {
    flex: 1 1 14rem;
    min-width: 0;
  }

  .tools {
    display: flex;
    margin-inline-start: auto;
  }

  [aria-disabled="true"] {
    opacity: 0.4;
    cursor: default;
  }

  [aria-pressed="true"] {
    border-color: var(--accent-line);
    background: var(--accent-tint);
  }
</style>
