<!-- Lies over a thumbnail to mark a video, and stands in for a thumbnail that is missing. -->
<script lang="ts">
  import { type FileMessage, isVideo, offerTitle } from "../../files/offer";
  import Icon from "../Icon.svelte";
  import FileName from "./FileName.svelte";

  const { message }: { message: FileMessage } = $props();
</script>

{#if isVideo(message) || message.thumbnail === null}
  <span class="overlay" data-testid={isVideo(message) ? "video-mark" : "photo-mark"}>
    <span class={["sign", { video: isVideo(message) }]}><Icon name={isVideo(message) ? "play" : "picture"} /></span>
    {#if message.thumbnail === null}<span class="name">
        <FileName name={offerTitle(message)} isFolder={false} />
      </span>{/if}
  </span>
{/if}

<style>
  .overlay {
    position: absolute;
    inset: 0;
    display: flex;
    flex-direction: column;
    align-items: center;
    justify-content: center;
    gap: 0.25rem;
    padding: 0.375rem;
    color: var(--ink-soft);
  }

  .sign {
    display: flex;
    padding: 0.5rem;
  }

  /* It may lie on a photo, so it is the same in every theme. */
  .video {
    border-radius: 50%;
    background: var(--seal-0);
    color: var(--on-seal);
    forced-color-adjust: none;
  }

  .name {
    max-width: 100%;
    font-size: 0.8125rem;
  }
</style>
