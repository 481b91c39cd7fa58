<!-- Asks before a member is removed, and says what becomes of its files, its relay and its servers. -->
<script lang="ts">
  import type { GroupView, MemberView, RemovalPreview } from "../bindings";
  import { useDesk } from "../desk";
  import { groupName } from "../groups";
  import { cleanName } from "../names";
  import { namesArgs } from "../relays/words";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";
  import Icon from "./Icon.svelte";
  import Switch from "./Switch.svelte";

  interface Props {
    group: GroupView;
    member: MemberView;
    preview: RemovalPreview;
    onremoved: () => void;
    onclose: () => void;
  }
  const { group, member, preview, onremoved, onclose }: Props = $props();

  const desk = useDesk();
  const name = $derived(cleanName(member.name));
  let keepServers = $state(false);
  let wantsStandIn = $state(true);
  const outcome = $derived(keepServers ? preview.keeping : preview.dropping);
  const offersStandIn = $derived(outcome.leavesNoRelay && preview.canStandIn);
  const standIn = $derived(offersStandIn && wantsStandIn);

  async function remove(): Promise<void> {
    // The props can't be read once the member is gone.
    const spoken = t("member-removed", { name });
    const report = onremoved;
    await desk.api.removeMemberWith({ group: group.id, member: member.id, keepServers, standIn });
    desk.say(spoken);
    report();
  }
</script>

{#snippet caution(text: string, testid: string)}
  <div class="caution" role="status" data-testid={testid}>
    <Icon name="failed" />
    <p>{text}</p>
  </div>
{/snippet}

<ConfirmDialog
  title={t("remove-title", { name, group: groupName(group) })}
  warning={preview.filesNotHere > 0 ? t("remove-files-not-here", { count: preview.filesNotHere, name }) : null}
  does={[
    t("remove-does-shut", { name }),
    t("remove-does-told"),
    ...(preview.hostsRelay ? [t("remove-does-relay", { name })] : []),
  ]}
  doesNot={[
    t("remove-not-erase", { name }),
    t("remove-not-read"),
    t("remove-not-files"),
    t("remove-not-final", { name }),
  ]}
  confirm={t("member-remove")}
  isWide={preview.hostsRelay || preview.servers.length > 0}
  run={remove}
  {onclose}
>
  {#if preview.servers.length > 0}
    {const args = $derived({ ...namesArgs(preview.servers), name })}
    <Switch
      on={keepServers}
      label={t("remove-keep-servers", args)}
      hint={t("remove-keep-servers.about", args)}
      onchange={(on: boolean) => (keepServers = on)}
      testid="keep-servers"
    />
  {/if}
  {#if offersStandIn}
    <Switch
      on={wantsStandIn}
      label={t("stand-in.here")}
      hint={t("remove-stand-in")}
      onchange={(on: boolean) => (wantsStandIn = on)}
      testid="remove-stand-in"
    />
  {/if}
  {#if outcome.leavesNoRelay && !standIn}{@render caution(t("remove-no-relay"), "no-relay-left")}{/if}
  {#if outcome.stranded.length > 0}{@render caution(t("remove-strands", namesArgs(outcome.stranded)), "stranded")}{/if}
</ConfirmDialog>
