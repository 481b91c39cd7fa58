<!-- A quoted message: a title, and the beginning of its text on one line. -->
<script lang="ts">
  interface Props {
    title: string | null;
    text: string;
  }
  const { title, text }: Props = $props();
</script>

<span class="excerpt">
  {#if title !== null}<bdi class="title">{title}</bdi>{/if}
  <bdi>{text}</bdi>
</span>

<style>
  .excerpt {
    display: grid;
    flex: 1;
    padding: 0.25rem 0.625rem;
    border-inline-start: 0.1875rem solid var(--accent);
    border-radius: 0.3125rem;
    background: var(--paper);
    color: var(--ink-soft);
    font-size: 0.875rem;
    line-height: 1.4;
  }

  bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .title {
    color: var(--accent);
    font-weight: 650;
  }
</style>
