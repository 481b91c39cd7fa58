<!-- A group's or member's first letter on a coloured seal. Decoration only; the name stands beside it. -->
<script lang="ts">
  import { avatarLetter, avatarTint } from "../avatar";

  interface Props {
    /** What chooses the colour. */
    id: string;
    name: string;
    shape: "group" | "member";
  }
  const { id, name, shape }: Props = $props();
</script>

<svg viewBox="0 0 40 40" class="tint-{avatarTint(id)}" aria-hidden="true" focusable="false">
  {#if shape === "group"}
    <path
      d="M20 2.4A5.2 5.2 0 0 1 28.8 4.76A5.2 5.2 0 0 1 35.24 11.2A5.2 5.2 0 0 1 37.6 20A5.2 5.2 0 0 1 35.24 28.8A5.2 5.2 0 0 1 28.8 35.24A5.2 5.2 0 0 1 20 37.6A5.2 5.2 0 0 1 11.2 35.24A5.2 5.2 0 0 1 4.76 28.8A5.2 5.2 0 0 1 2.4 20A5.2 5.2 0 0 1 4.76 11.2A5.2 5.2 0 0 1 11.2 4.76A5.2 5.2 0 0 1 20 2.4Z"
    />
  {:else}
    <circle cx="20" cy="20" r="18" />
  {/if}
  <text x="20" y="20" dy="0.35em" text-anchor="middle">{avatarLetter(name)}</text>
</svg>

<style>
  svg {
    display: block;
    flex: none;
    width: 2.5rem;
    height: 2.5rem;
    --fill: var(--seal-0);
  }

  path,
  circle {
    fill: var(--fill);
  }

  text {
    fill: var(--on-seal);
    font-size: 17px;
    font-weight: 600;
  }

  .tint-1 {
    --fill: var(--seal-1);
  }

  .tint-2 {
    --fill: var(--seal-2);
  }

  .tint-3 {
    --fill: var(--seal-3);
  }

  .tint-4 {
    --fill: var(--seal-4);
  }

  .tint-5 {
    --fill: var(--seal-5);
  }
</style>
