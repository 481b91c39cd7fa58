<!-- The way of the group's messages as a drawing: this computer, the relay, the others. Its
     state stands in words below it. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { areHostsAway, connectionMood, memberCount } from "../groups";
  import { relayInUse } from "../relays/list";
  import { t } from "../text";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const mood = $derived(areHostsAway(group) ? "waiting" : connectionMood(group));
  const relay = $derived(mood === "good" ? relayInUse(group) : undefined);
  const isHere = $derived(relay === undefined ? group.relayIsHere : relay.kind === "thisComputer");
  const others = $derived(memberCount(group) - 1);
</script>

<div class={["path", mood, { here: isHere }]} data-testid="relay-path" data-mood={mood} aria-hidden="true">
  <span class="node">
    <svg viewBox="0 0 48 46"><rect x="6" y="8" width="36" height="25" rx="3" /><path d="M2 37h44l-3.5 4h-37Z" /></svg>
    {t("this-device")}
  </span>
  <svg class="way first" viewBox="0 0 40 46" preserveAspectRatio="none">
    <path d={mood === "trouble" ? "M2 24h11m13 0h12" : "M2 24h36"} />
  </svg>
  <span class="node box">
    <svg viewBox="0 0 48 46">
      <path d="M12 43V14a12 10 0 0 1 24 0v29Z" /><path class="slot" d="M18 19.5h12" /><path d="M9 43h30" />
    </svg>
    {t("relay-title")}
  </span>
  <svg class="way" viewBox="0 0 40 46" preserveAspectRatio="none"><path d="M2 24h36" /></svg>
  <span class="node">
    <svg viewBox="0 0 48 46">
      <rect x="5" y="8" width="38" height="25" rx="3" /><path d="M20 33h8l1 5h4v3H15v-3h4Z" />
    </svg>
    {t("relay-path-others", { count: others })}
  </span>
</div>

<style>
  .path {
    position: relative;
    display: grid;
    grid-template-columns: minmax(4rem, 1fr) minmax(0.75rem, 1fr) minmax(4rem, 1fr) minmax(0.75rem, 1fr) minmax(
        4rem,
        1fr
      );
    padding: 0.5rem 0.25rem;
    border-radius: var(--radius-small);
    background: var(--paper);
    color: var(--ink-soft);
    font-size: 0.75rem;
    line-height: 1.25;
    overflow-wrap: normal;
    text-align: center;
  }

  /* A relay on this computer: one frame around both. */
  .here::before {
    content: "";
    position: absolute;
    grid-column: 1 / 4;
    inset: 0.25rem;
    border: 1px dashed var(--accent-line);
    border-radius: var(--radius-small);
  }

  .node {
    position: relative;
    display: grid;
    align-content: start;
    justify-items: center;
    gap: 0.25rem;
    min-width: 0;
  }

  svg {
    width: 3rem;
    height: 2.875rem;
    fill: var(--lift);
    stroke: currentColor;
    stroke-width: 1.75;
    stroke-linecap: round;
    stroke-linejoin: round;
  }

  .way {
    width: 100%;
  }

  .way path {
    stroke: var(--edge);
    stroke-dasharray: 0.1 5;
    stroke-width: 2.5;
    vector-effect: non-scaling-stroke;
  }

  .good .first path {
    stroke: var(--good);
    stroke-dasharray: none;
  }

  .good .box svg {
    fill: var(--accent-tint);
    stroke: var(--accent);
  }

  .good .slot {
    stroke-width: 2.5;
  }

  .trouble .first path {
    stroke: var(--caution);
    stroke-dasharray: none;
  }

  .trouble .box svg,
  .ended .box svg {
    stroke-dasharray: 3 3.5;
  }

  .ended .first path {
    stroke: transparent;
  }

  .waiting .first path {
    animation: travel 0.9s linear infinite;
    stroke: var(--accent);
  }

  @keyframes travel {
    to {
      stroke-dashoffset: -5.1;
    }
  }

  @media (forced-colors: active) {
    .path {
      border: 1px solid CanvasText;
    }

    .path svg,
    .path.good .box svg {
      fill: Canvas;
      stroke: CanvasText;
    }

    .path.good .first path {
      stroke: Highlight;
    }

    .path .way path {
      stroke: CanvasText;
    }
  }
</style>
