<!-- All emoji, by category or by a search. Enter in the search field takes the first one. -->
<script lang="ts" module>
  /** The skin tone, from 1 to 5 or 0 for none. It lasts until the app quits. */
  let tone = $state(0);
</script>

<script lang="ts">
  import { onMount } from "svelte";
  import { type Emoji, emojiText, loadEmoji, searchEmoji } from "../../conversation/emoji";
  import { t, textDirection } from "../../text";
  import { isSendKey } from "../../text_input";

  interface Props {
    onpick: (emoji: string) => void;
  }
  const { onpick }: Props = $props();

  const COLUMNS = 8;
  const RESULTS_MAX = 25 * COLUMNS;
  const TONES = ["✋", "✋🏻", "✋🏼", "✋🏽", "✋🏾", "✋🏿"];
  const categories = [
    { group: 0, sign: "😀", key: "emoji-smileys" },
    { group: 1, sign: "👋", key: "emoji-people" },
    { group: 3, sign: "🐱", key: "emoji-nature" },
    { group: 4, sign: "🍎", key: "emoji-food" },
    { group: 5, sign: "🏠", key: "emoji-places" },
    { group: 6, sign: "⚽", key: "emoji-activities" },
    { group: 7, sign: "💡", key: "emoji-objects" },
    { group: 8, sign: "⛔", key: "emoji-symbols" },
    { group: 9, sign: "🏁", key: "emoji-flags" },
  ];

  let all = $state.raw<Emoji[] | null>(null);
  let query = $state("");
  let category = $state(0);
  let field: HTMLInputElement | undefined = $state();
  let grid: HTMLElement | undefined = $state();

  const isSearch = $derived(query.trim() !== "");
  const shown = $derived(
    isSearch
      ? searchEmoji(all ?? [], query).slice(0, RESULTS_MAX)
      : (all ?? []).filter(({ group }) => group === category),
  );

  onMount(() => {
    field?.focus();
    void loadEmoji().then((loaded) => (all = loaded));
  });

  $effect(() => {
    void shown;
    grid?.scrollTo(0, 0);
  });

  function handleFieldKey(event: KeyboardEvent): void {
    if (event.key === "ArrowDown") grid?.querySelector("button")?.focus();
    else if (isSendKey(event) && shown[0] !== undefined) onpick(emojiText(shown[0], tone));
    else return;
    event.preventDefault();
  }

  function handleGridKey(event: KeyboardEvent, index: number): void {
    const forward = textDirection() === "rtl" ? -1 : 1;
    const step = { ArrowRight: forward, ArrowLeft: -forward, ArrowDown: COLUMNS, ArrowUp: -COLUMNS }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    (index + step < 0 ? field : grid?.querySelectorAll("button")[index + step])?.focus();
  }
</script>

<div class="picker" data-testid="emoji-picker">
  <div class="search">
    <input
      class="input"
      bind:this={field}
      bind:value={query}
      onkeydown={handleFieldKey}
      aria-label={t("emoji-search")}
      placeholder={t("emoji-search")}
      autocomplete="off"
      spellcheck="false"
      data-testid="emoji-search"
    />
    <button
      type="button"
      aria-label={t("emoji-tone", { tone: tone + 1 })}
      title={t("emoji-tone", { tone: tone + 1 })}
      onclick={() => (tone = (tone + 1) % TONES.length)}
      data-testid="emoji-tone"
    >
      {TONES[tone]}
    </button>
  </div>
  <div class="categories">
    {#each categories as { group, sign, key } (group)}
      <button
        type="button"
        aria-label={t(key)}
        title={t(key)}
        aria-pressed={!isSearch && group === category}
        onclick={() => ([category, query] = [group, ""])}
        data-testid={key}
      >
        {sign}
      </button>
    {/each}
  </div>
  <div class="grid" bind:this={grid}>
    {#each shown as one, index (one.emoji)}
      {const text = $derived(emojiText(one, tone))}
      <button
        type="button"
        tabindex={index === 0 ? 0 : -1}
        aria-label={one.annotation}
        title={one.annotation}
        onclick={() => onpick(text)}
        onkeydown={(event) => handleGridKey(event, index)}
        data-testid="emoji"
      >
        {text}
      </button>
    {:else}
      {#if all !== null}<p class="hint" role="status">{t("emoji-none")}</p>{/if}
    {/each}
  </div>
</div>

<style>
  .picker {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    gap: 0.375rem;
    width: min(21.5rem, 100vw - 1rem);
    height: min(22rem, 100vh - 1rem);
    padding: 0.5rem;
    -webkit-user-select: none;
    user-select: none;
  }

  .search {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 2.5rem;
    gap: 0.375rem;
  }

  input {
    min-height: 2.25rem;
    padding-block: 0.25rem;
  }

  button {
    height: 2.375rem;
    padding: 0;
    border: 0;
    border-radius: var(--radius-small);
    background: none;
    font-family: var(--emoji);
    font-size: 1.375rem;
    line-height: 1;
  }

  button:hover,
  button:focus {
    background: var(--accent-tint);
  }

  button:focus-visible,
  .grid button:focus {
    outline: 0.125rem solid var(--accent);
    outline-offset: -0.125rem;
  }

  .categories {
    display: flex;
    border-bottom: 1px solid var(--line);
  }

  .categories button {
    flex: 1;
    border-radius: 0;
    font-size: 1.0625rem;
  }

  [aria-pressed="true"] {
    border-bottom: 0.1875rem solid var(--accent);
  }

  .grid {
    position: relative;
    display: grid;
    grid-template-columns: repeat(8, minmax(0, 1fr));
    align-content: start;
    overflow: auto;
  }

  p {
    grid-column: 1 / -1;
    padding: 1rem;
    text-align: center;
  }
</style>
