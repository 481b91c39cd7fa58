<!-- One photo or video of an album. A click opens the viewer, which says more about its transfer. -->
<script lang="ts">
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { useDesk } from "../../desk";
  import { type FileMessage, joinFacts, offerTitle } from "../../files/offer";
  import { isUnfinished, sentenceOf } from "../../files/status";
  import { t } from "../../text";
  import SelectBox from "../conversation/SelectBox.svelte";
  import Icon from "../Icon.svelte";
  import MediaMark from "./MediaMark.svelte";
  import Photo from "./Photo.svelte";

  interface Props {
    group: string;
    message: FileMessage;
    /** Its width and height in CSS pixels. */
    side: number;
    actions: MessageActions;
  }
  const { group, message, side, actions }: Props = $props();

  const desk = useDesk();
  const transfer = $derived(desk.files.statuses.of(group, message));
  const hasFailed = $derived(transfer.state === "failed" || message.delivery?.state === "failed");
  const sign = $derived(
    hasFailed ? "failed" : isUnfinished(transfer) ? "waiting" : transfer.state === "offered" ? "download" : null,
  );
  const emoji = $derived(message.reactions.map((reaction) => reaction.emoji).join(""));
  const label = $derived(
    joinFacts([
      t("viewer-open", { name: offerTitle(message) }),
      sign && (sentenceOf(message, transfer)?.text ?? null),
      emoji || null,
    ]),
  );

  function handleKey(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    if (event.key !== "ContextMenu" && !(event.key === "F10" && event.shiftKey)) return;
    event.preventDefault();
    actions.openMenu(message, event.currentTarget);
  }
</script>

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div
  class="tile"
  oncontextmenu={(event) => actions.openMenu(message, event)}
  data-testid="album-photo"
  data-name={offerTitle(message)}
>
  <button
    type="button"
    aria-label={label}
    title={label}
    onclick={() => desk.files.view(group, message)}
    onkeydown={handleKey}
    inert={actions.selection.isActive}
    data-testid="file-open"
  >
    {#if message.thumbnail !== null}<Photo
        {group}
        {message}
        thumbnail={message.thumbnail}
        width={side}
        height={side}
        isCropped
      />{/if}
    <MediaMark {message} />
    {#if sign !== null || emoji !== ""}
      <span class={{ failed: hasFailed }}>
        {#if sign !== null}<Icon name={sign} size="small" />{/if}{emoji}
      </span>
    {/if}
  </button>
  <SelectBox {message} selection={actions.selection} />
</div>

<style>
  .tile {
    position: relative;
    border-radius: 0.375rem;
    --check-inset: 0.375rem;
  }

  button {
    position: relative;
    display: block;
    width: 100%;
    aspect-ratio: 1;
    padding: 0;
    overflow: hidden;
    border: 0;
    border-radius: inherit;
    background: var(--shade);
    cursor: zoom-in;
  }

  span {
    position: absolute;
    bottom: 0.25rem;
    inset-inline-start: 0.25rem;
    display: flex;
    align-items: center;
    gap: 0.125rem;
    padding: 0.1875rem;
    border-radius: 1rem;
    background: var(--sheet);
    color: var(--ink-soft);
    font-size: 0.875rem;
    line-height: 1;
  }

  .failed {
    color: var(--bad);
  }
</style>
