<!-- Small drawings for what one would rather look at than read. All are made of the same few
     things: devices, letters, the relay as a post box, and the seal. Decoration only; the
     words stand beside them. -->
<script lang="ts" module>
  export type PictureName = "ask" | "closed" | "compare" | "give" | "join" | "joined" | "none" | "open" | "search" | "seal" | "start" | "wait";
</script>

<script lang="ts">
  interface Props {
    name: PictureName;
    size?: "small" | "big";
  }
  const { name, size = "small" }: Props = $props();

  /** From where to where a drawing reaches, so that it begins where the words below it do. */
  const reach: Record<PictureName, [from: number, width: number]> = {
    ask: [31, 50],
    closed: [32, 48],
    compare: [3, 120],
    give: [5, 104],
    join: [3, 120],
    joined: [3, 120],
    none: [13, 86],
    open: [13, 82],
    search: [13, 83],
    seal: [5, 108],
    start: [7, 96],
    wait: [7, 92],
  };
  const [from, width] = $derived(reach[name]);
</script>

{#snippet laptop(x: number, y: number)}
  <g transform="translate({x} {y})">
    <rect class="thing" x="5" y="1" width="38" height="26" rx="3" />
    <path class="thing" d="M1 31.5h46l-3.5 3.5h-39Z" />
  </g>
{/snippet}

{#snippet phone(x: number, y: number)}
  <g transform="translate({x} {y})">
    <rect class="thing" x="1" y="1" width="20" height="35" rx="4" />
    <path class="line" d="M8.5 31.5h5" />
  </g>
{/snippet}

{#snippet letter(x: number, y: number)}
  <g transform="translate({x} {y})">
    <rect class="paper" x="1" y="1" width="28" height="19" rx="2" />
    <path class="line" d="m2 2.5 13 9.5 13-9.5" />
    <circle class="wax" cx="15" cy="12" r="4.2" />
  </g>
{/snippet}

{#snippet post(x: number, y: number)}
  <g transform="translate({x} {y})">
    <path class="box" d="M5 44V13a12 10 0 0 1 24 0v31Z" />
    <path class="strong" d="M11 18.5h12" />
    <path class="line" d="M2 44h30" />
  </g>
{/snippet}

{#snippet code(x: number, y: number)}
  <path class="ink" transform="translate({x} {y})" d="M0 0h6v6H0Zm9 0h2v2H9Zm3 3h2v3h-2Zm-3 2h2v2H9ZM14 0h0ZM0 14h6v-6H0Zm8-5h3v3H8Zm4 1h2v4h-2Zm-4 4h2v0H8Z" />
{/snippet}

{#snippet words(x: number, y: number)}
  <path class="strong" transform="translate({x} {y})" d="M0 0h9M0 4.5h6M0 9h8M0 13.5h5" />
{/snippet}

<svg viewBox="{from} 2 {width} 52" {width} height="52" class={size} aria-hidden="true" focusable="false">
  {#if name === "start"}
    {@render laptop(8, 12)}{@render post(70, 6)}<circle class="wax" cx="32" cy="26" r="6" /><path class="way" d="M59 32h8" />
  {:else if name === "join"}
    {@render laptop(4, 12)}{@render code(21, 19)}<path class="way" d="M54 28h13" /><path class="head" d="m66 24 4 4-4 4" />{@render laptop(74, 12)}
  {:else if name === "ask"}
    {@render laptop(32, 11)}{@render code(48, 18)}<path class="line" d="M71 10v8m-4-4h8" />
  {:else if name === "give"}
    {@render phone(6, 10)}{@render code(10, 20)}<path class="way" d="M34 28h4M76 28h4" />{@render letter(41, 18)}{@render phone(86, 10)}
  {:else if name === "compare"}
    {@render laptop(4, 11)}{@render words(23, 18)}<path class="strong" d="M58.5 24h9m-9 5h9" />{@render laptop(74, 11)}{@render words(93, 18)}
  {:else if name === "seal"}
    {@render laptop(6, 12)}{@render letter(15, 15)}<path class="way" d="M61 28h13" /><path class="head" d="m72 24 4 4-4 4" />{@render letter(82, 18)}
  {:else if name === "wait"}
    {@render letter(8, 18)}<path class="way" d="M42 28h5" />{@render post(54, 6)}<path class="way" d="M92 28h5" />
  {:else if name === "open"}
    {@render phone(14, 10)}{@render laptop(46, 12)}<path class="line" d="M20 19h10m-10 5h7m27-3h18m-18 5h12" />
  {:else if name === "joined"}
    {@render laptop(4, 12)}<path class="strong" d="m57 26 4.5 4.5 8-9" />{@render laptop(74, 12)}
  {:else if name === "none"}
    {@render post(39, 6)}<path class="line" d="M16 50h22m34 0h24M14 20q5-4 10 0t10 0m44-5q5-4 10 0t10 0" />
  {:else if name === "closed"}
    <rect class="paper" x="38" y="8" width="36" height="40" rx="3" />{@render code(49, 21)}<path class="cross" d="M34 44 78 12" />
  {:else if name === "search"}
    {@render letter(14, 12)}{@render letter(26, 24)}<circle class="lens" cx="74" cy="24" r="13" /><path class="strong" d="m84 34 10 11" />
  {/if}
</svg>

<style>
  svg {
    display: block;
    flex: none;
    fill: none;
    stroke-linecap: round;
    stroke-linejoin: round;
    stroke-width: 1.75;
  }

  :global([dir="rtl"]) svg {
    transform: scaleX(-1);
  }

  .small {
    width: auto;
    height: 2.625rem;
  }

  .big {
    width: auto;
    height: 4.25rem;
  }

  .thing,
  .paper,
  .box,
  .line {
    stroke: var(--ink-soft);
  }

  .thing {
    fill: var(--lift);
  }

  .paper {
    fill: var(--sheet);
  }

  .box {
    fill: var(--accent-tint);
    stroke: var(--accent);
  }

  .strong,
  .lens {
    stroke: var(--accent);
    stroke-width: 2.5;
  }

  .lens {
    fill: var(--accent-tint);
  }

  .way {
    stroke: var(--accent);
    stroke-dasharray: 0.1 4;
    stroke-width: 2.25;
  }

  .head {
    stroke: var(--accent);
    stroke-width: 2;
  }

  .cross {
    stroke: var(--wax);
    stroke-width: 3;
  }

  .wax {
    fill: var(--wax);
  }

  .ink {
    fill: var(--ink);
  }

  @media (forced-colors: active) {
    svg {
      --ink: CanvasText;
      --ink-soft: CanvasText;
      --accent: CanvasText;
      --wax: CanvasText;
      --lift: Canvas;
      --sheet: Canvas;
      --accent-tint: Canvas;
      forced-color-adjust: none;
    }
  }
</style>
