<!-- Something that is wrong with the link to a phone: what, why, what now. -->
<script lang="ts">
  import type { PhoneWords } from "../../phones";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    words: PhoneWords;
    /** Puts it away, where it has been seen then. */
    onseen?: () => void;
  }
  const { words, onseen }: Props = $props();
</script>

<div class="caution" data-testid="phone-trouble" data-code={words.code}>
  <Icon name="failed" />
  <div class="said">
    <p class={{ what: words.why !== null }}>{words.what}</p>
    {#if words.why}<p>{words.why}</p>{/if}
    {#if words.action}<p>{words.action}</p>{/if}
    {#if words.code}<p class="code">{t("error-code", { code: words.code })}</p>{/if}
    {#if onseen}<div><button type="button" class="button small" onclick={onseen} data-testid="passed-over-seen">{t("phone-understood")}</button></div>{/if}
  </div>
</div>

<style>
  .caution {
    align-items: flex-start;
  }

  .said {
    flex: 1;
    min-width: 0;
    display: grid;
    gap: 0.25rem;
  }

  .what {
    font-weight: 600;
  }

  .code {
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }
</style>
