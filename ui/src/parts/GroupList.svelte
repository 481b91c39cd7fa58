<!-- The groups of this profile: name, one sentence about the connection, unread count. -->
<script lang="ts">
  import { contextMenu } from "../context_menu.svelte";
  import { useDesk } from "../desk";
  import { connectionMood, groupLine, groupName } from "../groups";
  import { groupMenu } from "../menus";
  import { phonesToLookAt } from "../phones";
  import { t } from "../text";
  import Avatar from "./Avatar.svelte";
  import Icon from "./Icon.svelte";
  import RelayLine from "./RelayLine.svelte";
  import Seal from "./Seal.svelte";

  const desk = useDesk();
  const groups = $derived(desk.view?.groups ?? []);
  const issues = $derived(desk.view?.issueCount ?? 0);
  const phonesWithTrouble = $derived(phonesToLookAt(desk.view?.phones.phones ?? []));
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
      {@const name = groupName(group)}
      <li>
        <button type="button" class="group" aria-current={group.id === chosen ? "page" : undefined} onclick={() => desk.openGroup(group.id)}
          oncontextmenu={(event) => contextMenu.open(event, groupMenu(desk, group))} data-testid="group" data-group={group.id}>
          <Avatar id={group.id} {name} shape="group" />
          <span class="words">
            <bdi class="name">{name}</bdi>
            <span class="sentence {connectionMood(group)}">{groupLine(group)}</span>
          </span>
          {#if group.issueCount > 0}
            <span class="trouble"><Icon name="failed" size="small" /><span class="visually-hidden">{t("issues-count", { count: group.issueCount })}</span></span>
          {/if}
          {#if group.unread > 0}
            <span class="badge unread"><span aria-hidden="true">{group.unread > 999 ? "999+" : group.unread}</span><span class="visually-hidden">{t("unread", { count: group.unread })}</span></span>
          {/if}
        </button>
      </li>
    {/each}
  </ul>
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
    grid-template: auto 1fr auto / minmax(0, 1fr);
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

  .group {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    width: 100%;
    min-height: 3.75rem;
    padding: 0.5rem 0.625rem;
    border: 1px solid transparent;
    border-radius: var(--radius);
    background: none;
    text-align: start;
  }

  .group:hover {
    background: var(--paper);
  }

  .group[aria-current] {
    border-color: var(--line);
    background: var(--sheet);
  }

  .group[aria-current]::before {
    content: "";
    align-self: stretch;
    width: 0.1875rem;
    margin-block: 0.375rem;
    margin-inline: -0.375rem -0.5625rem;
    border-radius: 0.125rem;
    background: var(--wax);
  }

  .words {
    display: grid;
    flex: 1;
    min-width: 0;
  }

  .name,
  .sentence {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .name {
    font-weight: 600;
  }

  .sentence {
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }

  .trouble {
    color: var(--caution);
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

  @media (forced-colors: active) {
    .group[aria-current] {
      border: 0.125rem solid Highlight;
    }
  }
</style>
