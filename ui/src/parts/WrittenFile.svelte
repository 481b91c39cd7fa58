<!-- What was written: how much, what is missing in it, and where it is now. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { t } from "../text";

  interface Props {
    /** That it is written, in a sentence. */
    text: string;
    file: string;
    groups: number;
    messages: number;
    /** How many of the messages have files, whose contents are left out. */
    fileMessages: number;
    /** Begins the names of its parts. */
    testid: string;
    onclose: () => void;
    /** What is missing. */
    children: Snippet;
  }
  const { text, file, groups, messages, fileMessages, testid, onclose, children }: Props = $props();
</script>

<p role="status" data-testid="{testid}-done"><strong>{text}</strong>
  {t("backup-counts", { groups: t("backup-groups", { count: groups }), messages: t("backup-messages", { count: messages }) })}</p>
{#if fileMessages > 0}<p data-testid="{testid}-without-files">{t("backup-files-left-out", { count: fileMessages })}</p>{/if}
{@render children()}
<div class="field">
  <span>{t("backup-done-where")}</span>
  <code class="mono"><bdi>{file}</bdi></code>
</div>
<div class="actions">
  <!-- svelte-ignore a11y_autofocus -->
  <button type="button" class="button primary" onclick={onclose} autofocus data-testid="{testid}-close">{t("close")}</button>
</div>

<style>
  strong {
    font-weight: 600;
  }

  code {
    word-break: break-all;
  }
</style>
