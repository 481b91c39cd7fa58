<!-- One message, with the day or the "new messages" line that begins above it. -->
<script lang="ts">
  import { clock } from "../clock.svelte";
  import type { MessageActions } from "../conversation/actions.svelte";
  import { focusNeighbour } from "../list/focus";
  import type { Row } from "../list/rows";
  import { cleanName } from "../names";
  import { formatMoment, formatTime, isoTime, t } from "../text";
  import DayLine from "./conversation/DayLine.svelte";
  import MessageBar from "./conversation/MessageBar.svelte";
  import Quote from "./conversation/Quote.svelte";
  import Reactions from "./conversation/Reactions.svelte";
  import Tip from "./conversation/Tip.svelte";
  import DeliveryState from "./DeliveryState.svelte";
  import FailedActions from "./FailedActions.svelte";
  import Icon from "./Icon.svelte";
  import MessageBody from "./MessageBody.svelte";

  interface Props {
    row: Row;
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

  const LATE_MS = 10 * 60_000;

  let isHovered = $state(false);
  let hasKeyboardFocus = $state(false);

  const message = $derived(row.message);
  const name = $derived(cleanName(message.authorName));
  const via = $derived(message.via === null ? null : t("message-via", { phone: cleanName(message.via) }));
  const isLate = $derived(!message.own && Math.abs(message.storedAtMs - message.sentAtMs) > LATE_MS);
  // Written anew when the computer comes into another time zone.
  const times = $derived.by(() => {
    void clock.zone;
    return { stored: formatTime(message.storedAtMs), full: formatMoment(message.storedAtMs), written: formatMoment(message.sentAtMs) };
  });

  function handleFocus({ target }: FocusEvent): void {
    hasKeyboardFocus = target instanceof Element && target.matches(".keyboard *");
  }

  function handleBlur({ currentTarget, relatedTarget }: FocusEvent & { currentTarget: HTMLElement }): void {
    // A removed element loses the focus while Svelte updates the page, when no state may change.
    if (!(relatedTarget instanceof Node && currentTarget.contains(relatedTarget))) queueMicrotask(() => (hasKeyboardFocus &&= currentTarget.matches(":focus-within")));
  }

  function handleKey(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const { key, target, currentTarget: item } = event;
    if (event.altKey || event.ctrlKey || event.metaKey || (event.shiftKey && key !== "F10")) return;
    const asksMenu = key === "ContextMenu" || (key === "F10" && event.shiftKey) || (key === "Enter" && target === item);
    if (asksMenu) actions.openMenu(message, item.querySelector("footer") ?? item);
    else if (key === "ArrowUp" || key === "ArrowDown") focusNeighbour(item, key === "ArrowUp" ? -1 : 1);
    else return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<li data-item={message.id} data-message-id={message.id} data-position={message.position} data-own={message.own} aria-posinset={place} aria-setsize={count}
  class:own={message.own} class:first={row.isFirstOfRun} class:found={isFound} tabindex="-1" oncontextmenu={(event) => actions.openMenu(message, event)} onkeydown={handleKey}
  onpointerenter={() => (isHovered = true)} onpointerleave={() => (isHovered = false)} onfocusin={handleFocus} onfocusout={handleBlur} data-testid="message">
  {#if row.dayMs !== null}<DayLine dayMs={row.dayMs} />{/if}
  {#if row.isFirstNew}
    <p class="new" data-testid="new-messages"><span>{t("new-messages")}</span></p>
  {/if}
  <article class="slip">
    {#if row.isFirstOfRun && !message.own}
      <header data-testid="author"><bdi>{name}</bdi>{#if via}<span class="via">&nbsp;· {via}</span>{/if}</header>
    {:else if row.isFirstOfRun && via}
      <header data-testid="author"><span class="visually-hidden">{t("message-mine")} · </span><span class="via">{via}</span></header>
    {:else}
      <header class="visually-hidden">{message.own ? t("message-mine") : name}{#if via}&nbsp;· {via}{/if}</header>
    {/if}
    {#if message.replyTo !== null}<Quote quote={message.replyTo} passedOnBy={message.quotePassedOnBy ?? null} onshow={(position) => actions.showMessage(position)} />{/if}
    <MessageBody {group} {message} />
    <footer>
      <time datetime={isoTime(message.storedAtMs)} title={times.full}>{times.stored}</time>
      {#if isLate}<span>{t("message-written", { moment: times.written })}</span>{/if}
      {#if message.edited}<span data-testid="edited">{t("message-edited")}</span>{/if}
      {#if message.passedOnBy !== null}
        <span class="sign" data-testid="passed-on"><Icon name="history" size="small" /><Tip text={t("message-passed-on", { name: cleanName(message.passedOnBy) })} /></span>
      {/if}
      {#if message.disappearsAtMs !== null}
        <span class="sign" data-testid="disappears"><Icon name="timer" size="small" /><Tip text={t("message-disappears", { moment: formatMoment(message.disappearsAtMs) })} /></span>
      {/if}
      {#if message.delivery}
        <DeliveryState delivery={message.delivery} onclick={() => (actions.dialog = { kind: "details", id: message.id })} />
      {/if}
    </footer>
    <!-- A failed upload has its actions on the file's card. -->
    {#if message.own && message.delivery?.state === "failed" && message.delivery.reason !== "upload"}<FailedActions {group} {message} />{/if}
    {#if isHovered || hasKeyboardFocus}<MessageBar {message} {actions} />{/if}
  </article>
  {#if message.reactions.length > 0}<Reactions {message} {actions} />{/if}
</li>

<style>
  li {
    display: flow-root;
    padding-top: 0.25rem;
    /* Room for the bar of actions and the focus ring. */
    scroll-margin-block: 1.5rem 0.375rem;
  }

  li.first {
    padding-top: 0.875rem;
  }

  .slip {
    position: relative;
    width: fit-content;
    max-width: min(100%, 36rem);
    padding: 0.5rem 0.875rem 0.25rem;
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

  footer {
    position: relative;
    min-height: 1.5rem;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.5rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
  }

  .own footer {
    justify-content: end;
  }

  .sign {
    display: flex;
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
