<!-- The first of a message's top-level files and folders, and how many more there are. -->
<script lang="ts">
  import type { FileItem } from "../../bindings/FileItem";
  import { formatBytes, t } from "../../text";
  import Icon from "../Icon.svelte";
  import FileName from "./FileName.svelte";

  interface Props {
    items: FileItem[];
    /** How many there are in all. */
    count: number;
  }
  const { items, count }: Props = $props();
</script>

<ul data-testid="file-items">
  {#each items as { name, bytes, isFolder }, index (index)}
    <li>
      <Icon name={isFolder ? "folder" : "file"} size="small" />
      <FileName {name} {isFolder} />
      <span class="size"><bdi>{formatBytes(bytes)}</bdi></span>
    </li>
  {/each}
  {#if count > items.length}<li class="rest">{t("files-more", { count: count - items.length })}</li>{/if}
</ul>

<style>
  li {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    font-size: 0.875rem;
  }

  li > :global(svg),
  .rest,
  .size {
    color: var(--ink-soft);
  }

  .size {
    flex: none;
    margin-inline-start: auto;
    font-size: 0.8125rem;
  }
</style>
