<!-- The groups of this profile, and the buttons for everything beside them. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { phonesToLookAt } from "../phones";
  import { t } from "../text";
  import GroupEntry from "./GroupEntry.svelte";
  import Icon from "./Icon.svelte";
  import RelayLine from "./RelayLine.svelte";
  import Seal from "./Seal.svelte";
  import CodeTransfers from "./by_code/CodeTransfers.svelte";

  const desk = useDesk();
  const groups = $derived(desk.view?.groups ?? []);
  const issues = $derived(desk.view?.issueCount ?? 0);
  const phonesWithTrouble = $derived(phonesToLookAt(desk.view?.phones.phones ?? [], desk.view?.phones.door === "open"));
  let list: HTMLElement | undefined = $state();

  // In a narrow window the list comes in place of what was pressed to show it.
  $effect(() => {
    if (desk.isListShown) list?.querySelector<HTMLElement>("[aria-current], button")?.focus();
  });

  const chosen = $derived("group" in desk.place ? desk.place.group : null);
</script>

<nav aria-label={t("groups-label")}>
  <header>
    <span class="mark"><Seal /></span>
    <h2>{t("groups-label")}</h2>
    <button type="button" class="icon-button" aria-label={t("search-title")} title={t("search-title")} onclick={() => desk.go({ at: "search" })} data-testid="search">
      <Icon name="search" />
    </button>
    <button type="button" class="icon-button" aria-label={phonesWithTrouble > 0 ? t("phones-open-count", { count: phonesWithTrouble }) : t("phones-title")} title={t("phones-title")}
      onclick={() => desk.go({ at: "phones" })} data-testid="phones-open">
      <Icon name="phone" />{#if phonesWithTrouble > 0}<span class="badge" aria-hidden="true">{phonesWithTrouble}</span>{/if}
    </button>
    <button type="button" class="icon-button" aria-label={t("group-add")} title={t("group-add")} onclick={() => desk.go({ at: "start" })} data-testid="add-group">
      <Icon name="plus" />
    </button>
  </header>
  <ul bind:this={list} data-testid="groups">
    {#each groups as group (group.id)}
      <li><GroupEntry {group} isChosen={group.id === chosen} /></li>
    {/each}
  </ul>
  <div><CodeTransfers /></div>
  <footer>
    <RelayLine />
    <span class="tools">
      <button type="button" class="icon-button" aria-label={issues > 0 ? t("issues-open-count", { count: issues }) : t("issues-title")} title={t("issues-title")}
        onclick={() => desk.go({ at: "issues" })} data-testid="issues">
        <Icon name="flag" />{#if issues > 0}<span class="badge" aria-hidden="true">{issues > 99 ? "99+" : issues}</span>{/if}
      </button>
      <button type="button" class="icon-button" aria-label={t("settings-title")} title={t("settings-title")} onclick={() => desk.go({ at: "settings" })} data-testid="settings">
        <Icon name="settings" />
      </button>
    </span>
  </footer>
</nav>

<style>
  nav {
    display: grid;
    grid-template: auto 1fr auto auto / minmax(0, 1fr);
    min-height: 0;
    height: 100%;
    background: var(--desk);
  }

  header,
  footer {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    padding: 0.75rem;
  }

  header {
    gap: 0;
    padding-inline-end: 0.25rem;
  }

  header h2 {
    flex: 1;
    overflow: hidden;
    margin-inline-start: 0.375rem;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .mark {
    width: 1.75rem;
  }

  ul {
    position: relative;
    overflow: auto;
    min-height: 0;
    padding: 0.1875rem 0.5rem;
  }

  .tools {
    margin-inline-start: auto;
    display: flex;
    flex: none;
  }

  header .icon-button,
  .tools .icon-button {
    display: inline-flex;
    flex: none;
    align-items: center;
    justify-content: center;
    gap: 0.125rem;
  }

  footer {
    justify-content: space-between;
    gap: 0.125rem;
    border-top: 1px solid var(--line);
    padding: 0.5rem;
  }
</style>
