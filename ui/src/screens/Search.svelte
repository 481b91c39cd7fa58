<!-- Searches the messages of all groups, and the names of groups. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { useDesk } from "../desk";
  import { excerptPieces } from "../excerpt";
  import { thumbnailUrl } from "../files/offer";
  import { fold } from "../folding";
  import { groupName } from "../groups";
  import { cleanName } from "../names";
  import { formatShort, t } from "../text";
  import Avatar from "../parts/Avatar.svelte";
  import Empty from "../parts/Empty.svelte";
  import ErrorText from "../parts/ErrorText.svelte";
  import FileIcon from "../parts/files/FileIcon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Waiting from "../parts/Waiting.svelte";

  const desk = useDesk();
  const { search } = desk;
  let field: HTMLInputElement | undefined = $state();
  const isEmpty = $derived(search.text.trim() === "");
  const wanted = $derived(fold(search.text.trim()));
  const groups = $derived(isEmpty ? [] : (desk.view?.groups ?? []).filter((group) => fold(groupName(group)).includes(wanted)));
  const isNothing = $derived(search.answered !== null && search.hits.length === 0 && groups.length === 0 && !search.busy);

  onMount(() => {
    field?.focus();
    field?.select();
  });

  $effect(() => {
    if (search.answered !== null && !search.busy) desk.say(t("search-found", { count: search.hits.length }));
  });

  /** Opens the first result if the results are up to date, and searches at once otherwise. */
  function handleSubmit(event: SubmitEvent): void {
    event.preventDefault();
    const first = document.querySelector<HTMLElement>("[data-hit]");
    if (first === null || search.busy || search.failure) void search.run();
    else first.click();
  }

  function handleKey(event: KeyboardEvent): void {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    if (step === 0) return;
    const stops = [field, ...document.querySelectorAll<HTMLElement>("[data-hit]")];
    const at = stops.findIndex((stop) => stop === document.activeElement);
    const next = stops[at + step];
    if (at === -1 || next === undefined) return;
    event.preventDefault();
    next?.focus();
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title" data-testid="search-page">
  <PageHead title={t("search-title")} onback={() => desk.back()} />
  <!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
  <form class="stack" role="search" onsubmit={handleSubmit} onkeydown={handleKey}>
    <label class="field">
      <span class="visually-hidden">{t("search-label")}</span>
      <input class="input" type="search" dir="auto" bind:this={field} value={search.text} oninput={(event) => search.type(event.currentTarget.value)}
        placeholder={t("search-label")} autocomplete="off" spellcheck="false" data-testid="search-field" />
    </label>
    {#if search.failure}<ErrorText error={search.failure} />{/if}
    {#if isEmpty}
      <Empty picture="search" title={t("search-begin")} about={t("search-about")} />
    {:else if isNothing}
      <Empty picture="none" title={t("search-nothing", { text: search.text.trim() })} about={t("search-nothing-about")} testid="search-nothing" />
    {/if}
    {#if groups.length > 0}
      <section class="stack" aria-labelledby="search-groups">
        <h2 id="search-groups">{t("groups-label")}</h2>
        <ul>
          {#each groups as group (group.id)}
            <li>
              <button type="button" class="bare hit group" data-hit onclick={() => desk.openGroup(group.id)}>
                <Avatar id={group.name} name={groupName(group)} shape="group" /><bdi class="name">{groupName(group)}</bdi>
              </button>
            </li>
          {/each}
        </ul>
      </section>
    {/if}
    {#if search.hits.length > 0}
      <section class="stack" aria-labelledby="search-messages">
        <h2 id="search-messages">{t("messages-label")}</h2>
        <ul data-testid="search-hits">
          {#each search.hits as hit (`${hit.group} ${hit.position}`)}
            <li>
              <button type="button" class="bare hit" data-hit onclick={() => desk.openGroup(hit.group, hit.position)} data-testid="search-hit">
                <span class="hint"><bdi>{cleanName(hit.groupName) || t("group-unnamed")}</bdi> · <bdi>{hit.own ? (desk.ownPhones.nameAt(hit.group, hit.position) ?? t("message-mine")) : cleanName(hit.authorName)}</bdi> · {formatShort(hit.atMs)}{hit.passedOnBy === undefined ? "" : ` · ${t("message-passed-on", { name: cleanName(hit.passedOnBy) })}`}</span>
                <span class="found">
                  {#if hit.files}<FileIcon icon={hit.files.items[0]?.isFolder ? "folder" : "file"} src={hit.files.thumbnail && thumbnailUrl(hit.files.thumbnail)} />{/if}
                  <span class="snippet" dir="auto">{#each excerptPieces(hit.snippet, hit.matches) as piece, index (index)}{#if piece.isMatch}<mark>{piece.text}</mark>{:else}{piece.text}{/if}{/each}</span>
                </span>
              </button>
            </li>
          {/each}
        </ul>
        {#if search.next !== null}
          <div><button type="button" class="button" onclick={() => search.loadMore()} disabled={search.busy} data-testid="search-more">{t("show-more")}</button></div>
        {/if}
      </section>
    {/if}
    {#if search.busy && search.hits.length === 0}<Waiting text={t("search-busy")} />{/if}
  </form>
</main>

<style>
  .hit {
    display: grid;
    gap: 0.125rem;
    width: 100%;
    padding: 0.625rem 0.5rem;
  }

  .group {
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: 0.75rem;
  }

  .name {
    font-weight: 600;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  .found {
    display: flex;
    align-items: center;
    gap: 0.75rem;
  }

  .snippet {
    flex: 1;
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    white-space: pre-wrap;
    unicode-bidi: isolate;
  }

  mark {
    border-radius: 0.1875rem;
    background: var(--caution-tint);
    color: inherit;
    font-weight: 650;
    text-decoration: underline;
    text-decoration-thickness: 0.125rem;
  }

  @media (forced-colors: active) {
    mark {
      background: Mark;
      color: MarkText;
    }
  }
</style>
