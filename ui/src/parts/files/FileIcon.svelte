<!-- The square before a file's name: a small image of it, or an icon. -->
<script lang="ts">
  import Icon from "../Icon.svelte";

  interface Props {
    icon: "file" | "folder" | "copy";
    src?: string | null;
  }
  const { icon, src = null }: Props = $props();
</script>

<span class="square">
  {#if src === null}<Icon name={icon} />{:else}<img {src} alt="" draggable="false" />{/if}
</span>

<style>
  .square {
    display: grid;
    flex: none;
    place-items: center;
    width: 2.75rem;
    height: 2.75rem;
    overflow: hidden;
    border: 1px solid var(--accent-line);
    border-radius: var(--radius-small);
    background: var(--lift);
    color: var(--accent);
  }

  img {
    width: 100%;
    height: 100%;
    min-height: 0;
    object-fit: cover;
  }
</style>
