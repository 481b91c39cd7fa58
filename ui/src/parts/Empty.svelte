<!-- Where there is nothing to show: a drawing, what that means, and what to do. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import Picture, { type PictureName } from "./Picture.svelte";

  interface Props {
    picture: PictureName;
    title: string;
    about: string;
    testid?: string;
    children?: Snippet;
  }
  const { picture, title, about, testid, children }: Props = $props();
</script>

<div class="empty" data-testid={testid}>
  <Picture name={picture} size="big" />
  <h2>{title}</h2>
  <p class="hint">{about}</p>
  {@render children?.()}
</div>

<style>
  .empty {
    display: grid;
    align-content: safe center;
    justify-items: center;
    gap: 0.75rem;
    position: relative;
    overflow: auto;
    padding: 2rem 1.5rem;
    text-align: center;
    text-wrap: balance;
  }

  .hint {
    max-width: 28rem;
  }
</style>
