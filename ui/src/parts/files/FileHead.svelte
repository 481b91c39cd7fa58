<!-- The top of a file card: icon, name, size and progress. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import type { FileItem, TransferView } from "../../bindings";
  import { amountOf, isRunning, isUnfinished } from "../../files/status";
  import FileIcon from "./FileIcon.svelte";
  import FileName from "./FileName.svelte";

  interface Props {
    name: string;
    /** Null if there are several. */
    item: FileItem | null;
    size: string;
    transfer: TransferView;
    hasIcon?: boolean;
    /** Whether the files have arrived, so that their size is shown even during a transfer. */
    hasArrived?: boolean;
    /** Replaces the icon. */
    lead?: Snippet | undefined;
    /** The buttons beside the name. */
    children: Snippet;
  }
  const { name, item, size, transfer, hasIcon = true, hasArrived = false, lead, children }: Props = $props();
</script>

<div class="head">
  {#if lead}
    {@render lead()}
  {:else if hasIcon}
    <FileIcon icon={item === null ? "copy" : item.isFolder ? "folder" : "file"} />
  {/if}
  <div class="words">
    <span class="title">
      {#if item === null}{name}{:else}<FileName name={item.name} isFolder={item.isFolder} />{/if}
    </span>
    <span class="size" data-testid="file-size">
      {isUnfinished(transfer) && !hasArrived ? amountOf(transfer) : size}
    </span>
  </div>
  {@render children()}
  {#if isUnfinished(transfer)}
    <progress
      class={{ held: !isRunning(transfer) }}
      aria-label={name}
      max={Math.max(1, transfer.totalBytes)}
      value={transfer.doneBytes}
    ></progress>
  {/if}
</div>

<style>
  .head {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.625rem;
    padding-bottom: 0.625rem;
  }

  .head + :global(*) {
    margin-top: -0.1875rem;
  }

  .words {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
    line-height: 1.35;
  }

  .title {
    font-weight: 600;
  }

  .size {
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
  }

  progress {
    position: absolute;
    inset: auto 0 0;
    width: 100%;
    height: 0.25rem;
    overflow: hidden;
    border: 0;
    border-radius: 0.125rem;
    background: var(--accent-line);
    color: var(--accent);
    appearance: none;
  }

  progress.held {
    color: var(--edge);
  }

  progress::-webkit-progress-bar {
    background: none;
  }

  progress::-webkit-progress-value {
    background: currentColor;
  }

  @media (forced-colors: active) {
    progress {
      outline: 1px solid CanvasText;
      background: Canvas;
      color: Highlight;
      forced-color-adjust: none;
    }
  }
</style>
