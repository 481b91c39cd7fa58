<!-- Every exception to the promise that messages arrive: one list, newest first. -->
<script lang="ts">
  import { tick, untrack } from "svelte";
  import type { GroupView } from "../bindings";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import Empty from "../parts/Empty.svelte";
  import ErrorText from "../parts/ErrorText.svelte";
  import IssueCard from "../parts/IssueCard.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Waiting from "../parts/Waiting.svelte";

  interface Props {
    /** Whether something else stands in its stead in a narrow window. */
    isCovered?: boolean;
  }
  const { isCovered = false }: Props = $props();

  const desk = useDesk();
  const { issues } = desk;
  let list: HTMLElement | undefined = $state();
  const count = $derived(desk.view?.issueCount ?? 0);
  const silent = $derived(desk.view?.groups.flatMap((group: GroupView) => group.protection?.map((one) => one.silentSinceMs)).join());

  // There is something to fetch whenever their number changes, or a silent member returns.
  $effect(() => {
    void count;
    void silent;
    untrack(() => void issues.refresh());
  });

  // What is on the screen calls for nobody.
  $effect(() => {
    desk.presence.showIssues(!isCovered);
    return () => desk.presence.showIssues(false);
  });

  /** The focus goes to what took the place of the one that went. */
  async function focusAt(index: number): Promise<void> {
    await tick();
    const cards = list?.querySelectorAll<HTMLElement>('[data-testid="issue"]');
    const next = cards?.[Math.min(index, (cards.length || 1) - 1)]?.querySelector<HTMLElement>("button");
    (next ?? document.getElementById("page-title"))?.focus();
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title" data-testid="issues-page">
  <PageHead title={t("issues-title")} onback={() => desk.back()} />
  {#if issues.failure}
    <ErrorText error={issues.failure} />
    <div><button type="button" class="button" onclick={() => issues.refresh()}>{t("try-again")}</button></div>
  {:else if !issues.loaded}
    <Waiting text={t("issues-loading")} />
  {:else if issues.list.length === 0}
    <Empty picture="wait" title={t("issues-none")} about={t("issues-none-about")} testid="no-issues" />
  {:else}
    <p class="hint">{t("issues-about")}</p>
    <ul class="stack" bind:this={list}>
      {#each issues.list as issue, index (`${issue.group} ${issue.id}`)}
        <IssueCard {issue} onended={() => focusAt(index)} />
      {/each}
    </ul>
    {#if issues.next !== null}
      <div><button type="button" class="button" onclick={() => issues.loadMore()} data-testid="issues-more">{t("show-more")}</button></div>
    {/if}
  {/if}
</main>
