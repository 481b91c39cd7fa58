<!-- The messages of a group: only the rows near the visible part are drawn, and the list
     holds on to its end, or to the row that the person is reading, whatever comes, goes or
     changes its height around it. -->
<script lang="ts">
  import { tick, untrack } from "svelte";
  import type { MessageActions } from "../conversation/actions.svelte";
  import { holds } from "../list/albums";
  import { focusLowest } from "../list/focus";
  import { guessHeight, type Item, survivor } from "../list/items";
  import { indexAt, offsetsOf, spanBetween } from "../list/offsets";
  import { t } from "../text";
  import ListItem from "./conversation/ListItem.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    rows: Item[];
    group: string;
    /** Whether there are older messages to fetch. */
    more: boolean;
    /** Whether there are newer messages to fetch. */
    newer: boolean;
    /** How many of the newest are new to the person. */
    unread: number;
    /** The message to begin at; the newest where it is null. */
    start: string | null;
    /** How far below the top edge that message begins, in pixels. */
    startDistance?: number | undefined;
    /** The message that was jumped to. */
    found: string | null;
    onolder: () => void;
    onnewer: () => void;
    /** Asked to show the newest message, which may have to be fetched. */
    onend: () => void;
    /** Told whether the newest message is the one that is read. */
    onatend: (isAtEnd: boolean) => void;
    /** Told which position is the newest one on the screen. */
    onseen: (position: number) => void;
    actions: MessageActions;
  }
  const { rows, group, more, newer, unread, start, startDistance, found, onolder, onnewer, onend, onatend, onseen, actions }: Props = $props();

  const SPARE_PX = 700;
  const NEAR_END_PX = 40;
  const OLDER_AT_ROWS = 40;
  /** How much shows of what stands before the message to begin at; a low window has no room for it. */
  const FIRST_DISTANCE_PX = innerHeight < 500 ? 8 : 140;
  const SEEN_FROM_PX = 48;
  const PAGE_SHARE = 0.85;

  let scroller: HTMLElement | undefined = $state();
  let scrollTop = $state(0);
  let viewHeight = $state(600);
  let isAtEnd = $state(untrack(() => start === null));
  let measured = $state(0);
  const heights = new Map<string, number>();
  /** What stays where it is: the end, or a row with its distance from the top edge. */
  let anchor: { id: string; distance: number } | null = untrack(() => (start === null ? null : { id: start, distance: startDistance ?? FIRST_DISTANCE_PX }));
  /** The size of the list when the anchor was last held. */
  let heldSize = "";
  let heldRows: Item[] = [];

  const offsets = $derived.by(() => {
    void measured;
    return offsetsOf(rows.length, (index) => heightOf(rows[index]));
  });
  // The scroller follows the end only once that is drawn; rows at its old place would never be seen.
  const viewTop = $derived(isAtEnd ? (offsets[rows.length] ?? 0) - viewHeight : scrollTop);
  const span = $derived(spanBetween(offsets, viewTop - SPARE_PX, viewTop + viewHeight + SPARE_PX));
  const drawn = $derived(rows.slice(span.from, span.to));
  const spaceAbove = $derived(offsets[span.from] ?? 0);
  const spaceBelow = $derived((offsets[rows.length] ?? 0) - (offsets[span.to] ?? 0));

  /** Shows the newest message and stays there. */
  export function goToEnd(): void {
    anchor = null;
    isAtEnd = true;
    void tick().then(holdAnchor);
  }

  /** Scrolls by most of the visible height. */
  export function page(direction: 1 | -1): void {
    scroller?.scrollBy(0, direction * scroller.clientHeight * PAGE_SHARE);
  }

  /** Lets reading go on at a row that is drawn. */
  export function focusRow(id: string): void {
    const holder = rows.find((row) => holds(row, id))?.id ?? id;
    void tick().then(() => scroller?.querySelector<HTMLElement>(`[data-message-id="${CSS.escape(holder)}"]`)?.focus({ preventScroll: true }));
  }

  /** Scrolls to a loaded message and focuses it. */
  export async function goTo(id: string): Promise<void> {
    anchor = { id, distance: FIRST_DISTANCE_PX };
    isAtEnd = false;
    onatend(false);
    scrollTop = (offsets[rows.findIndex((row) => holds(row, id))] ?? 0) - FIRST_DISTANCE_PX;
    await tick();
    settle();
    focusRow(id);
  }

  /** The message that is being read and its distance from the top edge; null at the end. */
  export function readingPlace(): { position: number; distance: number } | null {
    const index = rows.findIndex((row, at) => at >= indexAt(offsets, scrollTop) && "message" in row);
    const row = rows[index];
    if (anchor === null || row === undefined || !("message" in row)) return null;
    return { position: row.message.position, distance: (offsets[index] ?? 0) - scrollTop };
  }

  /** Moves the keyboard focus into the messages. */
  export function focus(): void {
    if (scroller) focusLowest(scroller);
  }

  function heightOf(row: Item | undefined): number {
    return row === undefined ? 0 : (heights.get(row.id) ?? guessHeight(row));
  }

  $effect(() => {
    void drawn;
    void offsets;
    void newer;
    untrack(settle);
  });

  /** Takes the true heights of the drawn rows; then whatever was held is held again. */
  function settle(): void {
    if (!scroller) return;
    let changed = false;
    for (const element of scroller.querySelectorAll<HTMLElement>("[data-item]")) {
      const id = element.dataset.item ?? "";
      const height = element.getBoundingClientRect().height;
      if (height === 0 || Math.abs((heights.get(id) ?? -1) - height) < 0.5) continue;
      heights.set(id, height);
      changed = true;
    }
    if (changed) measured += 1;
    void tick().then(() => {
      holdAnchor();
      if (!changed) noticeEnd();
    });
  }

  /** A taller list, shorter rows or the last fetch can bring the end into view without any scrolling. */
  function noticeEnd(): void {
    if (!scroller || anchor === null || newer) return;
    if (scroller.scrollHeight - scroller.clientHeight - scroller.scrollTop < NEAR_END_PX) handleScroll();
  }

  function size(): string {
    return [scroller?.clientWidth, scroller?.clientHeight, scroller?.scrollHeight].join();
  }

  function holdAnchor(): void {
    heldSize = size();
    if (!scroller || isCovered()) return;
    const end = scroller.scrollHeight - scroller.clientHeight;
    let wanted = end;
    if (anchor !== null && !rows.some((row) => holds(row, anchor?.id ?? ""))) anchor.id = survivor(heldRows, anchor.id, rows) ?? anchor.id;
    heldRows = rows;
    if (anchor !== null) {
      const { id, distance } = anchor;
      const index = rows.findLastIndex((row) => holds(row, id));
      if (index >= 0) wanted = Math.min(end, Math.max(0, (offsets[index] ?? 0) - distance));
    }
    if (Math.abs(scroller.scrollTop - wanted) > 1) scroller.scrollTop = wanted;
    // A list that need not move is never scrolled, and so would never learn whether it is at its end.
    else if (anchor !== null && wanted === 0 && isMeasured()) return handleScroll();
    readPlace();
  }

  function isMeasured(): boolean {
    return drawn.every((row) => heights.has(row.id));
  }

  /** Where a panel stands in its stead nothing is seen, and nothing is read or moved. */
  function isCovered(): boolean {
    return !scroller || scroller.clientHeight === 0;
  }

  function handleScroll(): void {
    if (!scroller || isCovered()) return;
    // A change of size scrolls too, and says nothing about where the person wants to be.
    if (size() !== heldSize) return holdAnchor();
    readPlace();
    isAtEnd = !newer && scroller.scrollHeight - scrollTop - viewHeight < NEAR_END_PX;
    onatend(isAtEnd);
    const top = rows[indexAt(offsets, scrollTop)];
    anchor = isAtEnd || top === undefined ? null : anchorAt(top.id);
  }

  function anchorAt(id: string): { id: string; distance: number } {
    const index = rows.findLastIndex((row) => holds(row, id));
    return { id, distance: (offsets[index] ?? 0) - scrollTop };
  }

  function readPlace(): void {
    if (!scroller || isCovered()) return;
    scrollTop = scroller.scrollTop;
    viewHeight = scroller.clientHeight;
    if (more && span.from < OLDER_AT_ROWS && rows.length > 0) onolder();
    if (newer && rows.length - span.to < OLDER_AT_ROWS && rows.length > 0) onnewer();
    tellSeen(scroller);
  }

  /** By where the rows really stand: a guessed height or a row's upper edge has shown nothing. */
  function tellSeen(list: HTMLElement): void {
    const edge = list.getBoundingClientRect().bottom - SEEN_FROM_PX;
    const end = list.getBoundingClientRect().bottom;
    // A message of one line is lower than the margin.
    const isSeen = ({ top, bottom }: DOMRect): boolean => top <= edge || bottom <= end;
    const last = [...list.querySelectorAll("article")].findLast((message) => isSeen(message.getBoundingClientRect()));
    if (last !== undefined) onseen(Number(last.parentElement?.dataset.position));
  }

  $effect(() => {
    if (!scroller) return;
    let frame = 0;
    // Measuring resizes the observed list, which is an error within the observer's own frame.
    const observer = new ResizeObserver(() => {
      holdAnchor();
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(settle);
    });
    observer.observe(scroller);
    for (const child of scroller.children) observer.observe(child);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(frame);
    };
  });
</script>

<div class="frame">
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scroller" bind:this={scroller} onscroll={handleScroll} tabindex="0" role="region" aria-label={t("messages-label")} data-testid="messages">
    <ol style:padding-top="{spaceAbove}px" style:padding-bottom="{spaceBelow}px">
      {#each drawn as row, index (row.id)}
        <ListItem item={row} {group} place={span.from + index + 1} count={more || newer ? -1 : rows.length} {found} {actions} />
      {/each}
    </ol>
  </div>
  {#if !isAtEnd || newer}
    <button type="button" class={["button jump", { round: unread === 0 }]} onclick={onend} aria-label={unread > 0 ? undefined : t("jump-end")} title={t("jump-end")}
      data-testid="jump-to-end"><Icon name="down" />{#if unread > 0}{t("jump-new", { count: unread })}{/if}</button>
  {/if}
</div>

<style>
  .frame {
    position: relative;
    display: grid;
    min-height: 0;
  }

  .scroller {
    position: relative;
    overflow: auto;
    overflow-anchor: none;
    overscroll-behavior: contain;
    min-height: 0;
    padding: 0 var(--margin) 0.75rem;
  }

  .scroller:focus-visible {
    outline-offset: -0.1875rem;
  }

  ol {
    display: flow-root;
    width: min(100%, var(--column));
    margin: 0 auto;
  }

  .jump {
    position: absolute;
    z-index: 1;
    inset-inline-end: 1.25rem;
    bottom: 0.75rem;
    border-radius: 2rem;
    min-width: 2.75rem;
    min-height: 2.75rem;
    box-shadow: var(--shadow);
  }

  .round {
    padding: 0;
  }
</style>
