<!-- The message that a reply answers. A click shows it. -->
<script lang="ts">
  import type { Quote } from "../../bindings";
  import { cleanName } from "../../names";
  import { t } from "../../text";
  import Excerpt from "./Excerpt.svelte";

  interface Props {
    quote: Quote;
    passedOnBy: string | null;
    onshow: (position: number) => void;
  }
  const { quote, passedOnBy, onshow }: Props = $props();
</script>

{#if quote.kind === "message"}
  <button
    type="button"
    class="quote"
    title={t("quote-show")}
    onclick={() => onshow(quote.position)}
    data-testid="quote"
  >
    <span class="visually-hidden">{t("quote-label")}</span>
    <Excerpt
      title={quote.own ? t("this-device") : cleanName(quote.authorName)}
      text={quote.excerpt ?? t("message-unknown")}
      {passedOnBy}
    />
  </button>
{:else}
  <p class="quote missing" data-testid="quote"><Excerpt title={null} text={t("quote-missing")} /></p>
{/if}

<style>
  .quote {
    display: flex;
    width: 100%;
    margin: 0.1875rem 0 0.3125rem;
    padding: 0;
    border: 0;
    border-radius: 0.3125rem;
    background: none;
    text-align: start;
  }

  .missing {
    font-style: italic;
  }
</style>
