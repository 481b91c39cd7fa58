<!-- The open context menu: kept inside the window, and operated by mouse or arrow keys. -->
<script lang="ts">
  import { contextMenu, type MenuItem } from "../context_menu.svelte";
  import { t } from "../text";

  interface Props {
    x: number;
    y: number;
    items: MenuItem[];
  }
  const { x, y, items }: Props = $props();

  const MARGIN_PX = 4;
  let menu: HTMLElement | undefined = $state();

  $effect(() => {
    if (menu === undefined) return;
    const { width, height } = menu.getBoundingClientRect();
    const within = (at: number, size: number, room: number): string =>
      `${String(Math.max(MARGIN_PX, at + size + MARGIN_PX > room ? at - size : at))}px`;
    menu.style.left = within(x, width, innerWidth);
    menu.style.top = within(y, height, innerHeight);
    menu.focus();
  });

  function handleKey(event: KeyboardEvent): void {
    if (event.key === "Enter" || event.key === " ") return;
    event.preventDefault();
    event.stopPropagation();
    if (event.key === "Escape" || event.key === "Tab") contextMenu.close();
    const buttons = [...(menu?.querySelectorAll("button") ?? [])];
    const at = buttons.findIndex((button) => button === document.activeElement);
    const targets: Partial<Record<string, number>> = {
      ArrowDown: (at + 1) % buttons.length,
      ArrowUp: Math.max(at, 0) - 1,
      Home: 0,
      End: -1,
    };
    const target = targets[event.key];
    if (target !== undefined) buttons.at(target)?.focus();
  }

  function closeIfOutside(event: Event): void {
    if (!(event.target instanceof Node && menu?.contains(event.target))) contextMenu.close();
  }

  function choose(item: MenuItem): void {
    contextMenu.close();
    item.run();
  }
</script>

<svelte:window
  onpointerdowncapture={closeIfOutside}
  onwheelcapture={closeIfOutside}
  onresize={closeIfOutside}
  onblur={closeIfOutside}
/>

<!-- The menu is outside of the page's landmarks, so it brings its own. -->
<section aria-label={t("menu-label")}>
  <div
    role="menu"
    tabindex="-1"
    bind:this={menu}
    onkeydown={handleKey}
    oncontextmenu={(event) => {
      event.preventDefault();
    }}
    data-testid="context-menu"
  >
    {#each items as item (item.id)}
      <button
        type="button"
        role="menuitem"
        tabindex="-1"
        class={{ dangerous: item.isDangerous }}
        onclick={() => {
          choose(item);
        }}
        onpointermove={(event) => {
          event.currentTarget.focus();
        }}
        data-testid="menu-{item.id}"
      >
        {item.label}
      </button>
    {/each}
  </div>
</section>

<style>
  div {
    position: fixed;
    top: 0;
    left: 0;
    z-index: 10;
    display: grid;
    width: max-content;
    min-width: 11rem;
    max-width: calc(100vw - 0.5rem);
    padding: 0.25rem;
    border: 1px solid var(--edge);
    border-radius: var(--radius-small);
    background: var(--lift);
    box-shadow: var(--shadow);
    -webkit-user-select: none;
    user-select: none;
  }

  button {
    padding: 0.375rem 0.75rem;
    border: 0;
    border-radius: 0.25rem;
    background: none;
    text-align: start;
  }

  button:focus {
    /* Visible only where colours are forced. */
    outline: 0.125rem solid transparent;
    background: var(--accent-tint);
  }

  .dangerous {
    color: var(--bad);
  }
</style>
