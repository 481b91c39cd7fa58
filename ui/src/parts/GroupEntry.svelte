<!-- A group in the list: its name, its newest message or what is wrong, and its unread count. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { clock } from "../clock.svelte";
  import { contextMenu } from "../context_menu.svelte";
  import { useDesk } from "../desk";
  import { areHostsAway, connectionMood, groupLine, groupName, lastMessageLine, unreadCount } from "../groups";
  import { groupMenu } from "../menus";
  import { formatRecent, isoTime, t } from "../text";
  import Avatar from "./Avatar.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
    isChosen: boolean;
  }
  const { group, isChosen }: Props = $props();

  const desk = useDesk();
  const name = $derived(groupName(group));
  const last = $derived(lastMessageLine(group));
  const time = $derived.by(() => {
    void clock.zone;
    const ms = group.lastMessage?.storedAtMs;
    return ms === undefined ? null : { iso: isoTime(ms), shown: formatRecent(ms, clock.todayMs) };
  });
  const unread = $derived(unreadCount(group));
</script>

<button
  type="button"
  class="group"
  aria-current={isChosen ? "page" : undefined}
  onclick={() => desk.openGroup(group.id)}
  oncontextmenu={(event) => contextMenu.open(event, groupMenu(desk, group))}
  data-testid="group"
  data-group={group.id}
>
  <Avatar id={group.name} {name} shape="group" />
  <span class="words">
    <span class="line">
      <bdi class="name">{name}</bdi>
      {#if group.muted}
        <span class="sign muted" title={t("group-muted")} data-testid="group-muted">
          <Icon name="muted" size="small" /><span class="visually-hidden">{t("group-muted")}</span>
        </span>
      {/if}
      {#if time !== null}<time datetime={time.iso}>{time.shown}</time>{/if}
    </span>
    <span class="line">
      {#if last === null}
        <span class="sentence {areHostsAway(group) ? 'good' : connectionMood(group)}">{groupLine(group)}</span>
      {:else}
        <span class="preview" data-testid="last-message">
          {#if last.author !== null}<bdi>{last.author}</bdi>:&nbsp;{/if}<bdi>{last.text}</bdi>
        </span>
      {/if}
      {#if group.issueCount > 0}
        <span class="sign trouble">
          <Icon name="failed" size="small" /><span class="visually-hidden">
            {t("issues-count", { count: group.issueCount })}
          </span>
        </span>
      {/if}
      {#if unread > 0}
        <span class={["badge unread", { quiet: group.muted }]}>
          <span aria-hidden="true">{unread > 999 ? "999+" : unread}</span><span class="visually-hidden">
            {t("unread", { count: unread })}
          </span>
        </span>
      {/if}
    </span>
  </span>
</button>

<style>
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

  .line {
    display: flex;
    align-items: center;
    gap: 0.375rem;
    min-width: 0;
  }

  .name,
  .sentence,
  .preview {
    flex: 1;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  .name {
    font-weight: 600;
  }

  .sentence,
  .preview,
  time,
  .muted {
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }

  .trouble {
    color: var(--caution);
  }

  time,
  .sign {
    display: flex;
    flex: none;
  }

  .badge.quiet {
    background: var(--ink-soft);
    color: var(--sheet);
  }

  @media (forced-colors: active) {
    .group[aria-current] {
      border: 0.125rem solid Highlight;
    }
  }
</style>
