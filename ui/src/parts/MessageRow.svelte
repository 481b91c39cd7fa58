<!-- One message or one line of an album, with the day or the "new messages" line that begins above it. -->
<script lang="ts">
  import { isWrittenHere, originOf, viaText } from "../authors";
  import type { MessageActions } from "../conversation/actions.svelte";
  import type { AlbumLine } from "../list/albums";
  import { focusNeighbour } from "../list/focus";
  import type { Row } from "../list/rows";
  import { t } from "../text";
  import AddressedLabel from "./addressing/AddressedLabel.svelte";
  import DayLine from "./conversation/DayLine.svelte";
  import MessageBar from "./conversation/MessageBar.svelte";
  import MessageFacts from "./conversation/MessageFacts.svelte";
  import Quote from "./conversation/Quote.svelte";
  import Reactions from "./conversation/Reactions.svelte";
  import SelectBox from "./conversation/SelectBox.svelte";
  import FailedActions from "./FailedActions.svelte";
  import AlbumPhotos from "./files/AlbumPhotos.svelte";
  import MessageBody from "./MessageBody.svelte";

  interface Props {
    row: Row | AlbumLine;
    group: string;
    /** Which of the loaded messages it is, from 1. */
    place: number;
    /** How many there are; -1 while not all were fetched. */
    count: number;
    /** Whether it was jumped to. */
    isFound: boolean;
    actions: MessageActions;
  }
  const { row, group, place, count, isFound, actions }: Props = $props();

  let isHovered = $state(false);
  let hasKeyboardFocus = $state(false);

  const message = $derived(row.message);
  const line = $derived("photos" in row ? row : null);
  const isOwn = $derived(isWrittenHere(message));
  const via = $derived(viaText(message));
  const isContinued = $derived(line !== null && line.album.at(-1) !== line.photos.at(-1));
  const continues = $derived(line !== null && line.album[0] !== message);

  function handleFocus({ target }: FocusEvent): void {
    hasKeyboardFocus = target instanceof Element && target.matches(".keyboard *");
  }

  function handleBlur({ currentTarget, relatedTarget }: FocusEvent & { currentTarget: HTMLElement }): void {
    // A removed element loses the focus while Svelte updates the page, when no state may change.
    if (!(relatedTarget instanceof Node && currentTarget.contains(relatedTarget))) queueMicrotask(() => (hasKeyboardFocus &&= currentTarget.matches(":focus-within")));
  }

  function handleKey(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const { key, target, currentTarget: item } = event;
    if (event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || (event.shiftKey && key !== "F10")) return;
    const asksMenu = key === "ContextMenu" || (key === "F10" && event.shiftKey) || (key === "Enter" && target === item);
    if (asksMenu) actions.openMenu(message, item.querySelector("footer") ?? item);
    else if (key === "ArrowUp" || key === "ArrowDown") focusNeighbour(item, key === "ArrowUp" ? -1 : 1);
    else return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<li data-item={message.id} data-message-id={message.id} data-position={(line?.photos.at(-1) ?? message).position} data-own={isOwn} aria-posinset={place} aria-setsize={count}
  class={{ own: isOwn, continues, continued: isContinued, first: row.isFirstOfRun, found: isFound }} tabindex="-1" oncontextmenu={(event) => event.defaultPrevented || actions.openMenu(message, event)} onkeydown={handleKey}
  onpointerenter={() => (isHovered = true)} onpointerleave={() => (isHovered = false)} onfocusin={handleFocus} onfocusout={handleBlur} data-testid="message">
  {#if row.dayMs !== null}<DayLine dayMs={row.dayMs} />{/if}
  {#if row.isFirstNew}
    <p class="new" data-testid="new-messages"><span>{t("new-messages")}</span></p>
  {/if}
  <article class="slip">
    {#if row.isFirstOfRun && !isOwn}
      <header data-testid="author"><bdi>{originOf(message)}</bdi>{#if via}<span class="via">&nbsp;· {via}</span>{/if}</header>
    {:else if !continues}
      <header class="visually-hidden">{originOf(message)}{#if via}&nbsp;· {via}{/if}</header>
    {/if}
    {#if message.addressed && !continues}<AddressedLabel names={message.addressed.to} />{/if}
    {#if message.replyTo !== null}<Quote {group} quote={message.replyTo} passedOnBy={message.quotePassedOnBy ?? null} onshow={(position) => actions.showMessage(position)} />{/if}
    {#if line !== null}
      <AlbumPhotos {group} {line} {actions} />
    {:else}
      <div class={["body", { text: message.kind === "text" }]}>
        <div><MessageBody {group} {message} /></div>
        <MessageFacts {message} {actions} />
      </div>
      <!-- A failed upload has its actions on the file's card. -->
      {#if message.own && message.delivery?.state === "failed" && message.delivery.reason !== "upload"}<FailedActions {group} {message} />{/if}
      {#if (isHovered || hasKeyboardFocus) && !actions.selection.isActive}<MessageBar {message} {actions} />{/if}
      <SelectBox {message} selection={actions.selection} />
    {/if}
  </article>
  {#if line === null && message.reactions.length > 0}<Reactions {message} {actions} />{/if}
</li>

<style>
  li {
    display: flow-root;
    padding-top: 0.25rem;
    /* Room for the bar of actions and the focus ring. */
    scroll-margin-block: 1.5rem 0.375rem;
  }

  li.first {
    padding-top: 0.625rem;
  }

  .slip {
    position: relative;
    width: fit-content;
    max-width: min(100%, 36rem);
    padding: 0.375rem 0.875rem 0.25rem;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    border-start-start-radius: 0.25rem;
    border-end-start-radius: 0.25rem;
    background: var(--sheet);
  }

  .first .slip {
    border-start-start-radius: var(--radius);
  }

  .own .slip {
    margin-inline-start: auto;
    border-color: var(--accent-line);
    border-radius: var(--radius);
    border-start-end-radius: 0.25rem;
    border-end-end-radius: 0.25rem;
    background: var(--accent-tint);
  }

  .own.first .slip {
    border-start-end-radius: var(--radius);
  }

  .found .slip {
    outline: 0.1875rem solid var(--wax);
    outline-offset: 0.1875rem;
  }

  :global(.keyboard) li:focus .slip {
    outline: 0.1875rem solid var(--accent);
    outline-offset: 0.125rem;
  }

  header {
    color: var(--accent);
    font-size: 0.875rem;
    font-weight: 650;
  }

  .via {
    color: var(--ink-soft);
    font-weight: 500;
  }

  /* The time stands behind a short text, and below one that leaves no room. */
  .text {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    column-gap: 0.75rem;
  }

  .text > div {
    min-width: 0;
    padding-bottom: 0.125rem;
  }

  .text > :global(footer) {
    margin-inline-start: auto;
  }

  /* The lines of an album form one bubble. */
  li.continues {
    padding-top: 0;
  }

  li.continues .slip {
    padding-top: 0;
    border-top: 0;
    border-start-start-radius: 0;
    border-start-end-radius: 0;
  }

  li.continued .slip {
    padding-bottom: 0;
    border-bottom: 0;
    border-end-start-radius: 0;
    border-end-end-radius: 0;
  }

  .new {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    margin: 0.75rem 0 1rem;
    color: var(--wax);
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0.02em;
  }

  .new::before,
  .new::after {
    content: "";
    flex: 1;
    border-top: 0.125rem solid;
  }
</style>
