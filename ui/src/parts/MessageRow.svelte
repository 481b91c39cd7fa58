<!-- One message, with the day or the "new messages" line that begins above it. -->
<script lang="ts">
  import type { MessageView } from "../bindings/MessageView";
  import { clock } from "../clock.svelte";
  import { copiedText } from "../content";
  import type { Row } from "../list/rows";
  import { cleanName } from "../names";
  import { formatDay, formatMoment, formatTime, isoTime, t } from "../text";
  import CopyMessage from "./CopyMessage.svelte";
  import DeliveryState from "./DeliveryState.svelte";
  import FailedActions from "./FailedActions.svelte";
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
    ondetail: (id: string) => void;
    onmenu: (event: MouseEvent, message: MessageView) => void;
  }
  const { row, group, place, count, isFound, ondetail, onmenu }: Props = $props();

  const LATE_MS = 10 * 60_000;

  const message = $derived(row.message);
  const text = $derived(copiedText(message));
  const name = $derived(cleanName(message.authorName));
  const via = $derived(message.via === null ? null : t("message-via", { phone: cleanName(message.via) }));
  const isLate = $derived(!message.own && Math.abs(message.storedAtMs - message.sentAtMs) > LATE_MS);
  // Written anew when the computer comes into another time zone.
  const times = $derived.by(() => {
    void clock.zone;
    return { stored: formatTime(message.storedAtMs), full: formatMoment(message.storedAtMs), written: formatMoment(message.sentAtMs) };
  });
</script>

<li data-message-id={message.id} data-position={message.position} data-own={message.own} aria-posinset={place} aria-setsize={count}
  class:own={message.own} class:first={row.isFirstOfRun} class:found={isFound} tabindex="-1" oncontextmenu={(event) => onmenu(event, message)} data-testid="message">
  {#if row.dayMs !== null}
    <h2 class="day" data-testid="day"><span>{formatDay(row.dayMs, clock.todayMs)}</span></h2>
  {/if}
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
    <MessageBody {group} {message} />
    <footer>
      {#if text !== "" && message.own}<CopyMessage {text} />{/if}
      <time datetime={isoTime(message.storedAtMs)} title={times.full}>{times.stored}</time>
      {#if isLate}<span>{t("message-written", { moment: times.written })}</span>{/if}
      {#if message.delivery}
        <DeliveryState delivery={message.delivery} onclick={() => ondetail(message.id)} />
      {/if}
      {#if text !== "" && !message.own}<CopyMessage {text} />{/if}
    </footer>
    <!-- A failed upload has its actions on the file's card. -->
    {#if message.own && message.delivery?.state === "failed" && message.delivery.reason !== "upload"}<FailedActions {group} {message} />{/if}
  </article>
</li>

<style>
  li {
    display: flow-root;
    padding-top: 0.25rem;
  }

  li.first {
    padding-top: 0.875rem;
  }

  .slip {
    width: fit-content;
    max-width: min(100%, 36rem);
    padding: 0.5rem 0.875rem 0.375rem;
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
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.625rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
  }

  .own footer {
    justify-content: end;
  }

  .day,
  .new {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    margin: 0.75rem 0 1rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0.02em;
  }

  .day::before,
  .day::after,
  .new::before,
  .new::after {
    content: "";
    flex: 1;
    height: 0.5rem;
    background: currentColor;
    opacity: 0.45;
    mask: url("../wave.svg") repeat-x center / 1.5rem 0.5rem;
  }

  .day span {
    padding: 0.125rem 0.875rem;
    border: 1px solid currentColor;
    border-radius: 2rem;
  }

  .new {
    color: var(--wax);
  }

  .new::before,
  .new::after {
    height: 0.125rem;
    mask: none;
    opacity: 1;
  }

  @media (forced-colors: active) {
    .day::before,
    .day::after,
    .new::before,
    .new::after {
      background: CanvasText;
      forced-color-adjust: none;
    }
  }
</style>
