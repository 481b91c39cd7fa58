<!-- One image, as large as the window allows. The thumbnail stands in until the app has decoded the
     file. The arrow keys go to the neighbours, or scroll an image that is shown at its full size. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { asAppError } from "../../api";
  import type { AppError } from "../../bindings/AppError";
  import type { ImageView } from "../../bindings/ImageView";
  import { useDesk } from "../../desk";
  import type { Viewing } from "../../files/files.svelte";
  import { joinFacts, offerTitle, thumbnailUrl } from "../../files/offer";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { formatShort, t, textDirection } from "../../text";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import FileCard from "./FileCard.svelte";

  interface Props {
    viewing: Viewing;
  }
  const { viewing }: Props = $props();

  const desk = useDesk();
  const { group, images, position } = untrack(() => viewing);
  let index = $state(images.findIndex((image) => image.position === position));
  let image = $state.raw<ImageView | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let isZoomed = $state(false);
  let stage: HTMLElement | undefined = $state();
  /** One image is decoded at a time, so that those that a held arrow key passes are skipped. */
  let decoding = Promise.resolve();

  const message = $derived(images[index]);
  const isReadable = $derived(message !== undefined && desk.files.statuses.of(group, message).isReadable);

  $effect(() => {
    image = null;
    failure = null;
    isZoomed = false;
    if (message === undefined || !isReadable) return;
    let isShown = true;
    const at = { group, position: message.position };
    decoding = decoding
      .then(async () => {
        const decoded = isShown ? await desk.api.files.image(at) : null;
        if (isShown) image = decoded;
      })
      .catch((thrown: unknown) => {
        if (isShown) failure = asAppError(thrown);
      });
    return () => (isShown = false);
  });

  function step(by: number): void {
    const next = images[index + by];
    if (next === undefined) return;
    index += by;
    if (desk.files.viewing !== null) desk.files.viewing.position = next.position;
    desk.say(offerTitle(next));
  }

  function toggleZoom(): void {
    isZoomed = !isZoomed && image !== null;
    if (isZoomed) stage?.focus();
  }

  async function saveAs(): Promise<void> {
    if (message !== undefined)
      failure = await attempt(() => desk.api.files.saveAs({ group, position: message.position }));
  }

  function handleKey(event: KeyboardEvent): void {
    const forward = textDirection() === "rtl" ? -1 : 1;
    if (document.querySelectorAll("dialog[open]").length > 1) return;
    if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "s") void saveAs();
    else if (event.key === "ArrowRight" && !isZoomed) step(forward);
    else if (event.key === "ArrowLeft" && !isZoomed) step(-forward);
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
    aria-disabled={images[index + by] === undefined}
    onclick={() => step(by)}
    data-testid={testid}
  >
    <Icon name={by === 1 ? "forward" : "back"} />
  </button>
{/snippet}

{#if message?.thumbnail}
  {@const author = message.own ? t("message-mine") : cleanName(message.authorName)}
  <Dialog
    title={joinFacts([author, formatShort(message.storedAtMs)])}
    onclose={() => (desk.files.viewing = null)}
    testid="viewer"
    isFull
  >
    <!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_click_events_have_key_events, a11y_no_noninteractive_element_interactions -->
    <div
      class="stage"
      class:zoomed={isZoomed}
      bind:this={stage}
      role="group"
      aria-label={t("file-picture")}
      tabindex={isZoomed ? 0 : -1}
      onclick={toggleZoom}
    >
      <img
        src={image?.src ?? thumbnailUrl(message.thumbnail)}
        alt={offerTitle(message)}
        draggable="false"
        style:max-width="{(image ?? message.thumbnail).width}px"
        data-testid={image === null ? "viewer-thumbnail" : "viewer-image"}
      />
    </div>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="bar">
      <div class="about">
        {#key message.position}<FileCard {group} {message} isCompact />{/key}
      </div>
      <div class="tools">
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
