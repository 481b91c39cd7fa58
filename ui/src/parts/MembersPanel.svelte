<!-- The group's members, one of them in detail, their history, the group's name, and the
     ways out of it. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { GroupView } from "../bindings/GroupView";
  import type { MemberView } from "../bindings/MemberView";
  import { useDesk } from "../desk";
  import { memberState, phoneState } from "../devices";
  import { canPair, deviceCount, memberCount, MEMBERS_MAX } from "../groups";
  import { cleanName } from "../names";
  import { memberProtection, phoneProtection } from "../protection";
  import { t } from "../text";
  import Avatar from "./Avatar.svelte";
  import GroupOptions from "./conversation/GroupOptions.svelte";
  import DeviceStateLines from "./DeviceStateLines.svelte";
  import GroupEnding from "./GroupEnding.svelte";
  import GroupName from "./GroupName.svelte";
  import Icon from "./Icon.svelte";
  import MemberDetail from "./MemberDetail.svelte";
  import MembershipHistory from "./MembershipHistory.svelte";
  import Panel from "./Panel.svelte";
  import PendingChange from "./PendingChange.svelte";
  import ProtectionLine from "./ProtectionLine.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const members: MemberView[] = $derived([group.me, ...group.members.filter((member) => !member.isMe)]);
  let shown = $state<string | null>(null);
  let isHistory = $state(false);
  let panel: Panel | undefined = $state();
  const detail = $derived(members.find((member) => member.id === shown) ?? null);

  // Renaming and leaving are on the panel's first page.
  $effect.pre(() => {
    if (desk.groupAction === null) return;
    shown = null;
    isHistory = false;
  });

  async function back(): Promise<void> {
    const from = shown;
    shown = null;
    isHistory = false;
    await tick();
    const row = from === null ? document.getElementById("open-history") : document.querySelector<HTMLElement>(`[data-member="${CSS.escape(from)}"] button`);
    if (row === null) panel?.focus();
    else row.focus();
  }

  async function open(member: string | null): Promise<void> {
    shown = member;
    isHistory = member === null;
    await tick();
    panel?.focus();
  }
</script>

{#if detail !== null}
  <Panel bind:this={panel} title={t("member-title")} testid="members-panel" onback={back}>
    <MemberDetail {group} member={detail} onremoved={back} />
  </Panel>
{:else if isHistory}
  <Panel bind:this={panel} title={t("history-title")} testid="members-panel" onback={back}>
    <MembershipHistory {group} />
  </Panel>
{:else}
  <Panel bind:this={panel} title={t("members-title", { count: deviceCount(group) })} testid="members-panel">
    <div class="stack">
      <GroupName {group} />
      <PendingChange {group} />
      <ul data-testid="members">
        {#each members as member (member.id)}
          {const name = $derived(cleanName(member.name))}
          {const protection = $derived(memberProtection(group, member))}
          {const device = $derived(memberState(group, member))}
          <li data-testid="member" data-member={member.id}>
            <button type="button" class="bare" onclick={() => open(member.id)}>
              <Avatar id={member.id} {name} shape="member" />
              <span class="words">
                <span class="name"><bdi title={name}>{name}</bdi>{#if member.id === group.me.id}<span class="tag">{t("this-device")}</span>{/if}</span>
                {#if device !== null}<DeviceStateLines {device} />{/if}
                {#if protection !== null}<ProtectionLine {protection} />{/if}
              </span>
              <span class="forward"><Icon name="forward" size="small" /></span>
            </button>
            {#if member.phones.length > 0}
              <ul class="phones">
                {#each member.phones as phone, index (index)}
                  {const link = $derived(phoneState(group, member, index))}
                  {const missing = $derived(phoneProtection(group, member, index))}
                  <li data-testid="member-phone">
                    <Icon name="phone" />
                    <span class="words">
                      <span class="row phone">
                        <bdi>{cleanName(phone)}</bdi>
                        {#if member.id === group.me.id}<button type="button" class="link" onclick={() => desk.go({ at: "phones" })}>{t("member-phone-manage")}</button>{/if}
                      </span>
                      <span class="hint">{t("member-phone", { computer: name })}</span>
                      {#if link !== null}<DeviceStateLines device={link} />{/if}
                      {#if missing !== null}<ProtectionLine protection={missing} />{/if}
                    </span>
                  </li>
                {/each}
              </ul>
            {/if}
          </li>
        {/each}
      </ul>
      {#if group.status === "new" && group.lastMessage !== null}<p class="hint" data-testid="kept-hint">{t("kept-hint")}</p>{/if}
      {#if canPair(group)}
        {#if memberCount(group) < MEMBERS_MAX}
          <button type="button" class="button wide" onclick={() => desk.addDevice(group.id)} data-testid="pair-from-members">
            <Icon name="pair" />{t("pair-device")}
          </button>
        {:else}
          <p class="hint" data-testid="group-full">{t("members-full", { max: MEMBERS_MAX })}</p>
        {/if}
      {/if}
      <button type="button" class="button wide" id="open-history" onclick={() => open(null)} data-testid="show-history"><Icon name="history" />{t("history-title")}</button>
      <GroupOptions {group} />
      <p class="hint">{t("members-about")}</p>
      <GroupEnding {group} />
    </div>
  </Panel>
{/if}

<style>
  .bare {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    width: 100%;
    padding: 0.5rem 0.25rem;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  .phones li {
    display: flex;
    align-items: center;
    gap: 0.75rem;
    margin-inline-start: 1.5rem;
    padding: 0.25rem 0.5rem 0.375rem;
    border: 0;
    border-inline-start: 2px solid var(--line);
  }

  .phone {
    justify-content: space-between;
    row-gap: 0;
  }

  .words {
    display: grid;
    flex: 1;
    min-width: 0;
  }

  .name {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    font-weight: 600;
  }

  .name bdi {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }

  .forward {
    display: flex;
    color: var(--ink-soft);
  }
</style>
