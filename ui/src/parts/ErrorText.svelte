<!-- What went wrong, in three parts and with its code in small print. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import { cleanName } from "../names";
  import { errorText, t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    error: AppError;
    /** Whether it is said aloud and shown at once; not for errors that were there before. */
    announce?: boolean;
    /** Puts it away, where that is all there is to do. */
    onclose?: () => void;
    closeId?: string;
  }
  const { error, announce = true, onclose, closeId }: Props = $props();

  const words = $derived(errorText(error));
  const code = $derived(words.code);

  /** Below the edge of a small window, it would look as if the button had done nothing. */
  function bringIntoSight(element: HTMLElement): void {
    void code;
    if (announce) element.scrollIntoView({ block: "nearest" });
  }
</script>

<div class="error" role={announce ? "alert" : undefined} data-testid="error" data-code={code} {@attach bringIntoSight}>
  <Icon name="failed" />
  <div class="words">
    <p class="what">{words.what}</p>
    {#if error.path}<p class="mono"><bdi>{cleanName(error.path, Infinity)}</bdi></p>{/if}
    {#if words.why}<p>{words.why}</p>{/if}
    {#if words.action}<p>{words.action}</p>{/if}
    <p class="code">{t("error-code", { code })}</p>
  </div>
  {#if onclose}
    <button type="button" class="icon-button" aria-label={t("close")} onclick={onclose} data-testid={closeId}><Icon name="close" /></button>
  {/if}
</div>

<style>
  .error {
    display: flex;
    gap: 0.75rem;
    padding: 0.875rem 1rem;
    border: 1px solid var(--bad);
    border-radius: var(--radius-small);
    background: var(--bad-tint);
    scroll-margin-block: 0.75rem;
  }

  .error > :global(svg) {
    margin-top: 0.125rem;
    color: var(--bad);
  }

  .words {
    flex: 1;
    min-width: 0;
  }

  .icon-button {
    align-self: start;
    margin-block-start: -0.375rem;
    margin-inline-end: -0.5rem;
  }

  .what {
    font-weight: 600;
  }

  .code {
    margin-top: 0.25rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }
</style>
