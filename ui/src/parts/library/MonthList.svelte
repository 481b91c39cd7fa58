<!-- A list or a grid of any length, under a heading for each month. It draws only the items near
     those in view. It is one stop for the Tab key, and the arrow keys move within it. -->
<script lang="ts">
  import { type Snippet, tick, untrack } from "svelte";
  import type { Item } from "../../library/items";
  import { Layout } from "../../library/layout";
  import { formatMonth, textDirection } from "../../text";

  interface Props {
    items: Item[];
    isGrid: boolean;
    /** Reports the positions of the drawn items, those in view first. */
    ondraw: (positions: number[]) => void;
    onmenu: (item: Item, at: MouseEvent | HTMLElement) => void;
    /** Draws an item, whose buttons get the given `tabindex`. The first one takes the focus. */
    children: Snippet<[Item, number]>;
  }
  const { items, isGrid, ondraw, onmenu, children }: Props = $props();

  const HEADING_REM = 2.25;
  const ROW_REM = 3.5;
  const TILE_REM_MIN = 5.25;
  const COLUMNS_MAX = 6;
  /** How far beyond the visible part items are drawn. */
  const MARGIN_PX = 240;

  let scroller: HTMLElement | undefined = $state();
  let width = $state(0);
  let height = $state(0);
  let top = $state(0);
  /** The item that last had the focus. It stays drawn, so that a menu or the viewer can return to it. */
  let activeKey = $state<string | null>(null);
  let hasFocus = $state(false);
  /** The first item in view, which keeps its place when items come or go, or the width changes. */
  let anchor: { key: string; distance: number } | null = null;
  /** The index that had the focus before the items changed. */
  let focusedIndex = -1;

  const layout = $derived.by(() => {
    const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
    const columns = isGrid ? Math.max(1, Math.min(COLUMNS_MAX, Math.floor(width / (TILE_REM_MIN * rem)))) : 1;
    const rowHeight = isGrid ? Math.max(rem, Math.round(width / columns)) : ROW_REM * rem;
    return new Layout(items, { columns, rowHeight, headingHeight: HEADING_REM * rem });
  });
  const { columns, rowHeight, headingHeight } = $derived(layout.shape);
  const active = $derived(items.findIndex(({ key }) => key === activeKey));
  const inView = $derived(width === 0 ? [] : layout.between(top + headingHeight, top + height));
  const near = $derived(width === 0 ? [] : layout.between(top - MARGIN_PX, top + height + MARGIN_PX));
  const drawn = $derived(active < 0 || near.includes(active) ? near : [...near, active].sort((a, b) => a - b));
  const tabStop = $derived(active >= 0 && (hasFocus || inView.includes(active)) ? active : inView[0]);
  const months = $derived(
    layout.months.flatMap((month) => {
      const own = drawn.filter((index) => index >= month.first && index < month.first + month.count);
      const cells = own.flatMap((index) => (items[index] === undefined ? [] : [{ index, item: items[index] }]));
      return cells.length === 0 ? [] : [{ ...month, cells }];
    }),
  );

  $effect(() => {
    const positions = [...inView, ...drawn].flatMap((index) => items[index]?.position ?? []);
    untrack(() => ondraw(positions));
  });

  $effect(() => {
    const index = items.findIndex(({ key }) => key === anchor?.key);
    const wanted = layout.topOf(index) - (anchor?.distance ?? 0);
    if (index >= 0 && scroller && Math.abs(wanted - untrack(() => top)) >= 1) top = scroller.scrollTop = wanted;
  });

  // If the item with the focus is deleted, the one that takes its place gets it.
  $effect.pre(() => {
    if (active >= 0) focusedIndex = active;
    else if (activeKey !== null && scroller?.contains(document.activeElement))
      untrack(() => void focusOn(focusedIndex));
  });

  function handleScroll(): void {
    top = scroller?.scrollTop ?? 0;
    const index = layout.indexAt(top + headingHeight);
    const key = items[index]?.key;
    anchor = top > 0 && key !== undefined ? { key, distance: layout.topOf(index) - top } : null;
  }

  async function focusOn(wanted: number): Promise<void> {
    await tick();
    const index = Math.max(0, Math.min(items.length - 1, wanted));
    if (scroller === undefined) return;
    activeKey = items[index]?.key ?? null;
    const itemTop = layout.topOf(index);
    scroller.scrollTop = Math.min(Math.max(top, itemTop + rowHeight - height), itemTop - headingHeight);
    handleScroll();
    await tick();
    scroller.querySelector<HTMLElement>("[data-active] button")?.focus({ preventScroll: true });
  }

  export function focus(): void {
    void focusOn(tabStop ?? 0);
  }

  function handleKey(event: KeyboardEvent, item: Item): void {
    if (event.altKey || event.target === null) return;
    const forward = !isGrid ? 0 : textDirection() === "rtl" ? -1 : 1;
    const page = Math.max(1, Math.floor((height - headingHeight) / rowHeight));
    const targets: Partial<Record<string, () => number>> = {
      ArrowDown: () => layout.below(active, 1),
      ArrowUp: () => layout.below(active, -1),
      ArrowRight: () => active + forward,
      ArrowLeft: () => active - forward,
      PageDown: () => layout.below(active, page),
      PageUp: () => layout.below(active, -page),
      Home: () => 0,
      End: () => items.length - 1,
    };
    const target = targets[event.key];
    if (target !== undefined) void focusOn(target());
    else if (event.key === "ContextMenu" || (event.key === "F10" && event.shiftKey))
      onmenu(item, event.target as HTMLElement);
    else return;
    event.preventDefault();
  }
</script>

<div
  class="scroller"
  bind:this={scroller}
  bind:clientHeight={height}
  onscroll={handleScroll}
  onfocusin={() => (hasFocus = true)}
  onfocusout={() => queueMicrotask(() => (hasFocus = scroller?.contains(document.activeElement) ?? false))}
  data-testid="files-list"
>
  <div class="all" bind:clientWidth={width} style:height="{layout.height}px">
    {#each months as month (month.ms)}
      <div class="month" style:top="{month.top}px" style:height="{month.height}px">
        <h3 style:height="{headingHeight}px" data-testid="files-month">{formatMonth(month.ms)}</h3>
        <ul aria-label={formatMonth(month.ms)}>
          {#each month.cells as { index, item } (item.key)}
            {const place = $derived(index - month.first)}
            <!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
            <li
              aria-posinset={place + 1}
              aria-setsize={month.count}
              style:top="{headingHeight + Math.floor(place / columns) * rowHeight}px"
              style:inset-inline-start="{((place % columns) * 100) / columns}%"
              style:width="{100 / columns}%"
              style:height="{rowHeight}px"
              onfocusin={() => (activeKey = item.key)}
              onkeydown={(event) => handleKey(event, item)}
              oncontextmenu={(event) => onmenu(item, event)}
              data-active={index === active ? "" : undefined}
            >
              {@render children(item, index === tabStop ? 0 : -1)}
            </li>
          {/each}
        </ul>
      </div>
    {/each}
  </div>
</div>

<style>
  /* The scrollbar always takes its room, because the grid's height depends on its width. */
  .scroller {
    position: relative;
    flex: 1 0 0;
    min-height: 7rem;
    margin-inline: -1rem;
    padding-inline: 0.875rem;
    overflow: hidden scroll;
    overflow-anchor: none;
  }

  .all {
    position: relative;
  }

  .month {
    position: absolute;
    inset-inline: 0;
  }

  h3 {
    position: sticky;
    top: 0;
    z-index: 1;
    display: flex;
    align-items: center;
    padding-inline: 0.125rem;
    background: var(--paper);
    font-size: 0.9375rem;
  }

  li {
    position: absolute;
  }
</style>
