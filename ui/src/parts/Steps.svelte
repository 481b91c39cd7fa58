<!-- How something goes, in a few steps: a drawing, and one sentence each. -->
<script lang="ts">
  import Picture, { type PictureName } from "./Picture.svelte";

  interface Step {
    picture: PictureName;
    text: string;
    /** A second, softer sentence. */
    about?: string;
  }
  interface Props {
    label: string;
    steps: Step[];
  }
  const { label, steps }: Props = $props();
</script>

<ol class="steps" aria-label={label}>
  {#each steps as { picture, text, about } (text)}
    <li>
      <Picture name={picture} />
      <span class="words">{text}{#if about}<span class="hint">{about}</span>{/if}</span>
    </li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    gap: 1rem;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 12rem), 1fr));
  }

  li {
    display: grid;
    justify-items: start;
    align-content: start;
    gap: 0.5rem;
  }

  .words {
    display: grid;
    gap: 0.125rem;
    text-wrap: pretty;
  }

  @media (max-width: 44rem) {
    ol {
      grid-template-columns: minmax(0, 1fr);
    }

    li {
      display: flex;
      align-items: center;
      gap: 0.75rem;
    }

    .steps li > :global(svg) {
      width: 5rem;
    }
  }
</style>
