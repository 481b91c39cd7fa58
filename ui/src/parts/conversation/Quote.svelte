<!-- The message that a reply answers. A click shows it. -->
<script lang="ts">
  import type { Quote } from "../../bindings";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { t } from "../../text";
  import Excerpt from "./Excerpt.svelte";

  interface Props {
    group: string;
    quote: Quote;
    passedOnBy: string | null;
    onshow: (position: number) => void;
  }
  const { group, quote, passedOnBy, onshow }: Props = $props();

  const { ownPhones } = useDesk();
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
      title={quote.own ? (ownPhones.nameAt(group, quote.position) ?? t("this-device")) : cleanName(quote.authorName)}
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
