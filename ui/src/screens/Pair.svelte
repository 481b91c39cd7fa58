<!-- Pairing: two tabs of equal weight, since either side may show the code. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import type { PairTab } from "../place";
  import { t } from "../text";
  import { canPair, connectionMood, connectionSentence, groupName } from "../groups";
  import Empty from "../parts/Empty.svelte";
  import EnterCode from "../parts/EnterCode.svelte";
  import Icon from "../parts/Icon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import RelayTest from "../parts/RelayTest.svelte";
  import ShowCode from "../parts/ShowCode.svelte";
  import Tabs from "../parts/Tabs.svelte";

  interface Props {
    group: string | null;
    tab: PairTab;
    /** What a link brought along, to be filled in. */
    invitation?: string;
  }
  const { group: groupId, tab, invitation = "" }: Props = $props();

  const desk = useDesk();
  const group = $derived(desk.group(groupId));
  const groups = $derived(desk.view?.groups.filter(canPair) ?? []);
  const tabs = $derived([
    { id: "show" as const, label: t("pair-show"), testid: "tab-show" },
    { id: "enter" as const, label: t("pair-enter"), testid: "tab-enter" },
  ]);

  function leave(): void {
    desk.go(groupId === null ? { at: "start" } : { at: "group", group: groupId });
  }
</script>

<main class="sheet-page wide stack" aria-labelledby="page-title">
  <PageHead title={tab === "enter" ? t("way-join") : group === null ? t("pair-title") : t("pair-title-group", { group: groupName(group) })} onback={leave} />
  <Tabs {tabs} chosen={tab} label={t("pair-title")} onchoose={(id) => desk.go({ at: "pair", group: groupId, tab: id })}>
    {#if tab === "enter"}
      {#key invitation}<EnterCode {invitation} />{/key}
    {:else if group !== null}
      {#if group.status === "new"}
        <p class="hint alone" data-testid="pair-alone">
          {t("pair-alone")}
          <button type="button" class="link" onclick={() => desk.go({ at: "phones" })} data-testid="pair-alone-phone">{t("phone-pair")}</button>
          <button type="button" class="link" onclick={leave} data-testid="pair-alone-write">{t("pair-alone-write")}</button>
        </p>
      {/if}
      {#if connectionMood(group) === "trouble"}
        <div class="stack trouble" data-testid="pair-trouble">
          <div class="caution" role="status"><Icon name="failed" /><p><strong>{connectionSentence(group)}</strong><br />{t("pair-needs-relay")}</p></div>
          <RelayTest of={{ kind: "group", group: group.id }} />
        </div>
      {/if}
      {#key group.id}<ShowCode {group} />{/key}
    {:else}
      <div class="card">
        <Empty picture="start" title={groups.length > 0 ? t("pair-show-needs-group") : t("pair-show-no-group")}
          about={groups.length > 0 ? t("pair-show-needs-group.about") : t("pair-show-no-group.about")}>
          {#each groups as one (one.id)}
            <button type="button" class="button" onclick={() => desk.go({ at: "pair", group: one.id, tab: "show" })}>{groupName(one)}</button>
          {/each}
          <button type="button" class="button" class:primary={groups.length === 0} onclick={() => desk.go({ at: "start" })}>{t("start-group")}</button>
        </Empty>
      </div>
    {/if}
  </Tabs>
</main>

<style>
  .trouble {
    margin-bottom: 1.25rem;
  }

  .trouble :global(.button.wide) {
    width: auto;
  }

  .alone {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0.25rem 1rem;
    margin-bottom: 1rem;
  }
</style>
