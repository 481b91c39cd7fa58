<!-- One member: since when, through whom, its fingerprint, a code to compare, and the way
     to remove it. -->
<script lang="ts">
  import { clock } from "../clock.svelte";
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import type { MemberView } from "../bindings/MemberView";
  import type { RemovalPreview } from "../bindings/RemovalPreview";
  import { useDesk } from "../desk";
  import { memberState } from "../devices";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { formatAgo, formatMoment, t } from "../text";
  import Avatar from "./Avatar.svelte";
  import CopyButton from "./CopyButton.svelte";
  import DeviceName from "./DeviceName.svelte";
  import DeviceStateLines from "./DeviceStateLines.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import ProtectionDetail from "./ProtectionDetail.svelte";
  import RemoveMember from "./RemoveMember.svelte";

  interface Props {
    group: GroupView;
    member: MemberView;
    onremoved: () => void;
  }
  const { group, member, onremoved }: Props = $props();

  const desk = useDesk();
  const name = $derived(cleanName(member.name));
  const isMe = $derived(member.id === group.me.id);
  const isOpen = $derived(group.status === "member");
  const device = $derived(memberState(group, member));
  let code = $state<string | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let removal = $state.raw<RemovalPreview | null>(null);

  async function compare(): Promise<void> {
    failure = await attempt(async () => {
      code = (await desk.api.compareCode({ group: group.id, member: member.id })).code;
    });
  }

  async function askToRemove(): Promise<void> {
    failure = await attempt(async () => {
      removal = await desk.api.removalPreview({ group: group.id, member: member.id });
    });
  }
</script>

<div class="stack" data-testid="member-detail">
  <div class="who">
    <Avatar id={member.id} {name} shape="member" />
    <h3><bdi>{name}</bdi></h3>
    {#if isMe}<span class="tag">{t("this-device")}</span>{/if}
  </div>
  {#if isMe}<DeviceName />{/if}
  {#if device !== null}<DeviceStateLines {device} />{/if}
  <dl class="facts">
    {#if member.addedAtMs !== null}
      <div><dt>{t("member-since")}</dt><dd>{formatMoment(member.addedAtMs)}</dd></div>
    {/if}
    {#if !isMe || member.addedBy}
      <div><dt>{t("member-added-by")}</dt><dd><bdi>{member.addedBy ? cleanName(member.addedBy) : t("member-added-by-unknown")}</bdi></dd></div>
    {/if}
    {#if !isMe}
      <div><dt>{t("member-last-message")}</dt><dd>{member.lastMessageAtMs === null ? t("member-no-message") : formatAgo(member.lastMessageAtMs, clock.nowMs)}</dd></div>
    {/if}
    <div><dt>{t("fingerprint")}</dt><dd class="mono">{member.fingerprint}</dd></div>
  </dl>
  {#if !isMe && isOpen}
    <section class="card small stack">
      <h4>{t("compare-title")}</h4>
      {#if code === null}
        <p class="hint">{t("compare-about", { name })}</p>
        <div><button type="button" class="button" onclick={compare} data-testid="compare">{t("compare-show")}</button></div>
      {:else}
        <p class="code mono" data-testid="compare-code">{code}</p>
        <p class="hint">{t("compare-how", { name, me: cleanName(group.me.name) })}</p>
        <div><CopyButton text={code} label={t("copy")} small /></div>
      {/if}
    </section>
    {#if failure}<ErrorText error={failure} />{/if}
    <div>
      <button type="button" class="button danger wide" onclick={askToRemove} data-testid="remove-member"><Icon name="close" />{t("member-remove")}</button>
    </div>
  {/if}
  <ProtectionDetail {group} {member} />
  <p class="hint">{t("member-presence")}</p>
</div>
{#if removal !== null}<RemoveMember {group} {member} preview={removal} {onremoved} onclose={() => (removal = null)} />{/if}

<style>
  .who {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.75rem;
  }

  .code {
    font-size: 1.125rem;
    line-height: 1.8;
    word-spacing: 0.25em;
    user-select: all;
  }
</style>
