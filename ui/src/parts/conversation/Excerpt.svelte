<!-- A quoted message: a title, and the beginning of its text on one line. -->
<script lang="ts">
  import { cleanName } from "../../names";
  import { t } from "../../text";

  interface Props {
    title: string | null;
    text: string;
    /** The device that passed the message on, which alone vouches for it. */
    passedOnBy?: string | null;
  }
  const { title, text, passedOnBy = null }: Props = $props();
</script>

<span class="excerpt">
  {#if title !== null}<bdi class="title">{title}</bdi>{/if}
  <bdi>{text}</bdi>
  {#if passedOnBy !== null}<bdi class="passed-on">{t("message-passed-on", { name: cleanName(passedOnBy) })}</bdi>{/if}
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

  .passed-on {
    font-size: 0.75rem;
    font-style: italic;
  }

  .title {
    color: var(--accent);
    font-weight: 650;
  }
</style>
