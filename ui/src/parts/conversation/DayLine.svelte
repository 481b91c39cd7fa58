<!-- The date at which a day begins in the list. -->
<script lang="ts">
  import { clock } from "../../clock.svelte";
  import { formatDay } from "../../text";

  interface Props {
    dayMs: number;
  }
  const { dayMs }: Props = $props();
</script>

<h2 data-testid="day"><span>{formatDay(dayMs, clock.todayMs)}</span></h2>

<style>
  h2 {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    margin: 0.75rem 0 1rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0.02em;
  }

  h2::before,
  h2::after {
    content: "";
    flex: 1;
    height: 0.5rem;
    background: currentColor;
    opacity: 0.45;
    mask: url("../../wave.svg") repeat-x center / 1.5rem 0.5rem;
  }

  span {
    padding: 0.125rem 0.875rem;
    border: 1px solid currentColor;
    border-radius: 2rem;
  }

  @media (forced-colors: active) {
    h2::before,
    h2::after {
      background: CanvasText;
      forced-color-adjust: none;
    }
  }
</style>
