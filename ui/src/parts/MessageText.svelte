<!-- The text of a message. Each paragraph finds its own direction, nothing is read as HTML,
     and an address leads out of the window, never somewhere within it. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { formatText, preview, type Span } from "../formatting";
  import { t } from "../text";

  interface Props {
    text: string;
  }
  const { text }: Props = $props();

  const desk = useDesk();
  let isWhole = $state(false);

  const blocks = $derived(formatText(text));
  const beginning = $derived(isWhole ? null : preview(blocks));

  function handleLink(event: MouseEvent, url: string): void {
    event.preventDefault();
    desk.openLink(url);
  }
</script>

{#snippet inline(span: Span)}
  {#if span.kind === "link"}
    <a href={span.url} draggable="false" onclick={(event) => handleLink(event, span.url)} onauxclick={(event) => handleLink(event, span.url)}>{span.text}</a>
  {:else if span.kind === "code"}
    <code>{span.text}</code>
  {:else}
    {span.text}
  {/if}
{/snippet}

<div class="message-text" data-testid="message-text">
  {#each beginning ?? blocks as block, index (index)}
    {#if block.kind === "code"}
      <pre>{#if block.language !== ""}<small>{block.language}</small>{/if}<code>{block.lines.join("\n")}</code></pre>
    {:else}
      <p dir="auto">{#each block.spans as span, at (at)}{@render inline(span)}{/each}</p>
    {/if}
  {/each}
</div>
{#if beginning !== null}
  <button type="button" class="more" onclick={() => (isWhole = true)}>{t("message-show-all")}</button>
{/if}

<style>
  .more {
    padding: 0.25rem 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-weight: 550;
    text-decoration: underline;
  }
</style>
