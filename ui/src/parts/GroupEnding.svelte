<!-- The ways out of a group: leave it, destroy it, and, once it is over, delete
     what is left of it. Each asks first and says what it does and doesn't do. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import type { Newcomer } from "../bindings/Newcomer";
  import { useDesk } from "../desk";
  import { groupName, memberCount } from "../groups";
  import { cleanName } from "../names";
  import { t } from "../text";
  import ConfirmDialog from "./ConfirmDialog.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
    /** Whether the ways stand out as buttons, where they end a sentence and not a list. */
    isFramed?: boolean;
  }
  const { group, isFramed = false }: Props = $props();

  const desk = useDesk();
  const name = $derived(groupName(group));
  const isAlone = $derived(memberCount(group) === 1);
  let recent = $state.raw<Newcomer | null>(null);
  let asking = $state<"leave" | "destroy" | "forget" | "erase" | null>(null);

  // Only the members panel's copy of these buttons answers the context menu.
  $effect(() => {
    if (desk.groupAction !== "end" || isFramed) return;
    desk.groupAction = null;
    if (group.status === "member") void askToLeave();
    else asking = "erase";
  });

  async function askToLeave(): Promise<void> {
    // Where that can't be said, the question itself is asked all the same.
    recent = (await desk.api.leavingWarning({ group: group.id }).catch(() => null))?.newcomer ?? null;
    asking = "leave";
  }

  /** The conversation, which a panel may cover, says how the group has ended. */
  function showOutcome(): void {
    if (desk.panel !== null) desk.closePanel();
  }

  function warning({ name: newcomer, isMe }: Newcomer): string {
    return isMe ? t("leave-recent-me") : t("leave-recent", { name: cleanName(newcomer) });
  }
</script>

<div class="ways">
  {#if group.status === "member"}
    <button type="button" class="button quiet danger wide" onclick={askToLeave} data-testid="leave-group"><Icon name="leave" />{t("leave-group")}</button>
    {#if !isAlone}
      <button type="button" class="button quiet danger wide" onclick={() => (asking = "destroy")} data-testid="destroy-group"><Icon name="trash" />{t("destroy-group")}</button>
    {/if}
  {:else if group.status === "leaving" || group.status === "destroying"}
    <button type="button" class={["button danger wide", { quiet: !isFramed }]} onclick={() => (asking = "forget")} data-testid="forget-group"><Icon name="close" />{t("forget-group")}</button>
  {:else if group.status === "notJoined" || group.status === "new"}
    <button type="button" class={["button danger wide", { quiet: !isFramed }]} onclick={() => (asking = "erase")} data-testid="erase-group"><Icon name="trash" />{t(group.status === "new" ? "erase-new" : "erase-group")}</button>
  {/if}
</div>
{#if asking === "leave"}
  <ConfirmDialog
    title={t("leave-title", { group: name })}
    warning={recent === null ? null : warning(recent)}
    does={isAlone ? [t("leave-does-alone")] : [t("leave-does-told"), t("leave-does-quiet"), t("leave-does-waiting")]}
    doesNot={[t("leave-not-history"), ...(isAlone ? [] : [t("leave-not-others"), t("leave-not-full")])]}
    {...recent === null ? {} : { understood: t("leave-recent-anyway") }}
    confirm={t("leave-group")}
    run={(dropUnsent) => desk.api.leaveGroup({ group: group.id, dropUnsent }).then(showOutcome)}
    onclose={() => (asking = null)}
  />
{:else if asking === "destroy"}
  <ConfirmDialog
    title={t("destroy-title", { group: name })}
    does={[t("destroy-does-end", { count: memberCount(group) }), t("destroy-does-keys"), t("destroy-does-waiting")]}
    doesNot={[t("destroy-not-history"), t("destroy-not-offline"), t("destroy-not-back")]}
    understood={t("destroy-understood")}
    confirm={t("destroy-group")}
    run={(dropUnsent) => desk.api.destroyGroup({ group: group.id, dropUnsent }).then(showOutcome)}
    onclose={() => (asking = null)}
  />
{:else if asking === "forget"}
  <ConfirmDialog
    title={t("forget-title", { group: name })}
    does={[t("forget-does-end"), group.status === "leaving" ? t("forget-does-unheard") : t("forget-does-undestroyed")]}
    doesNot={[t("leave-not-history")]}
    confirm={t("forget-group")}
    run={() => desk.api.forgetGroup({ group: group.id })}
    onclose={() => (asking = null)}
  />
{:else if asking === "erase"}
  <ConfirmDialog
    title={t("erase-title", { group: name })}
    does={[t("erase-does-messages"), t("erase-does-list"), ...(group.status === "new" ? [t("erase-does-phones")] : [])]}
    doesNot={[t(group.status === "new" ? "erase-not-backup" : "erase-not-others")]}
    confirm={t(group.status === "new" ? "erase-new" : "erase-group")}
    run={() => desk.api.deleteGroupHistory({ group: group.id })}
    onclose={() => (asking = null)}
  />
{/if}

<style>
  .ways {
    display: grid;
    gap: 0.5rem;
  }
</style>
