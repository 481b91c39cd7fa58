<!-- A photo or a video in the grid. A click opens the viewer, which says more about its transfer. -->
<script lang="ts">
  import type { MessageView } from "../../bindings";
  import { creditOf } from "../../files/credit";
  import { isFileMessage, joinFacts, thumbnailUrl } from "../../files/offer";
  import { isUnfinished, sentenceOf } from "../../files/status";
  import type { ItemActions } from "../../library/actions.svelte";
  import type { Item } from "../../library/items";
  import { cleanName } from "../../names";
  import { formatShort } from "../../text";
  import MediaMark from "../files/MediaMark.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    item: Item;
    /** Undefined while it loads. */
    message: MessageView | undefined;
    actions: ItemActions;
    tabindex: number;
    onclick: () => void;
  }
  const { item, message, actions, tabindex, onclick }: Props = $props();

  const photo = $derived(message !== undefined && isFileMessage(message) ? message : null);
  const transfer = $derived(photo && actions.transferOf(photo));
  const name = $derived(cleanName(item.names[0] ?? "", Infinity));
  const sign = $derived.by(() => {
    if (transfer === null) return null;
    if (transfer.state === "failed") return "failed";
    if (isUnfinished(transfer)) return "waiting";
    return transfer.isReadable || transfer.saved.length > 0 ? null : "download";
  });
  const status = $derived(photo && transfer && sign ? (sentenceOf(photo, transfer)?.text ?? null) : null);
  const label = $derived(joinFacts([name, ...creditOf(message ?? item), formatShort(item.storedAtMs), status]));
</script>

<button type="button" aria-label={label} title={label} {tabindex} {onclick} data-testid="files-photo" data-name={name}>
  {#if photo?.thumbnail}<img src={thumbnailUrl(photo.thumbnail)} alt="" draggable="false" />{/if}
  {#if photo !== null}<MediaMark message={photo} />{/if}
  {#if sign !== null}<span class={sign} data-sign={sign}><Icon name={sign} size="small" /></span>{/if}
</button>

<style>
  button {
    position: absolute;
    inset: 0.125rem;
    width: calc(100% - 0.25rem);
    height: calc(100% - 0.25rem);
    padding: 0;
    overflow: hidden;
    border: 0;
    border-radius: 0.375rem;
    outline-offset: -0.0625rem;
    background: var(--accent-tint);
    cursor: zoom-in;
  }

  img {
    display: block;
    width: 100%;
    height: 100%;
    object-fit: cover;
  }

  button :global(.name) {
    font-size: 0.6875rem;
  }

  /* The outline alone could be lost against the photo. */
  button:focus-visible img {
    clip-path: inset(0.25rem round 0.125rem);
  }

  span {
    position: absolute;
    top: 0.25rem;
    inset-inline-end: 0.25rem;
    display: flex;
    padding: 0.1875rem;
    border-radius: 1rem;
    background: var(--sheet);
    color: var(--ink-soft);
  }

  .failed {
    color: var(--bad);
  }
</style>
