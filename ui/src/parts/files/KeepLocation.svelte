<!-- The choice to send photos with their location, if any of them has one. -->
<script lang="ts">
  import type { Attachments } from "../../files/attachments.svelte";
  import { t } from "../../text";

  interface Props {
    attachments: Attachments;
    /** The key of the sentence that says who would learn the location. */
    sharedKey: string;
  }
  const { attachments, sharedKey }: Props = $props();

  const count = $derived(attachments.locatedPhotos);
</script>

{#if count > 0}
  <label class="check">
    <input
      type="checkbox"
      bind:checked={attachments.keepLocation}
      disabled={attachments.isSending}
      data-testid="keep-location"
    />
    <span>
      {t("attach-keep-location")}
      <span class="hint">{t(attachments.keepLocation ? sharedKey : "attach-location-removed", { count })}</span>
    </span>
  </label>
{/if}

<style>
  .hint {
    display: block;
  }
</style>
