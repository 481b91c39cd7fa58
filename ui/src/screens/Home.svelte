<!-- The window once there are groups: list, place, and the column at the side. -->
<script lang="ts">
  import { MediaQuery } from "svelte/reactivity";
  import { useDesk } from "../desk";
  import { groupName } from "../groups";
  import { isJoining } from "../joining";
  import { NARROW, TIGHT } from "../place";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import GroupList from "../parts/GroupList.svelte";
  import MembersPanel from "../parts/MembersPanel.svelte";
  import RelayPanel from "../parts/RelayPanel.svelte";
  import RetireGroup from "../parts/RetireGroup.svelte";
  import LostCode from "../parts/codes/LostCode.svelte";
  import DropOverlay from "../parts/files/DropOverlay.svelte";
  import ImageViewer from "../parts/files/ImageViewer.svelte";
  import KeepCopy from "../parts/files/KeepCopy.svelte";
  import SendPreview from "../parts/files/SendPreview.svelte";
  import FilesPanel from "../parts/library/FilesPanel.svelte";
  import About from "./About.svelte";
  import AddDevice from "./AddDevice.svelte";
  import ByCode from "./ByCode.svelte";
  import Conversation from "./Conversation.svelte";
  import Issues from "./Issues.svelte";
  import Join from "./Join.svelte";
  import JoinForm from "./JoinForm.svelte";
  import Phones from "./Phones.svelte";
  import Search from "./Search.svelte";
  import Settings from "./Settings.svelte";
  import Start from "./Start.svelte";

  const desk = useDesk();
  const isTight = new MediaQuery(TIGHT);
  const isNarrow = new MediaQuery(NARROW);
  const place = $derived(desk.place);
  // What went wrong at start although the rest goes on, such as one group that stays closed.
  const failure = $derived(desk.view?.failure ?? null);
  let hidden = $state<string | null>(null);
  let placeElement: HTMLElement | undefined = $state();
  const group = $derived("group" in place ? desk.group(place.group) : null);
  const isPanelShown = $derived(desk.panel === "relay" || (desk.panel !== null && place.at === "group" && group !== null));

  const isListAlone = $derived(desk.isListShown && isNarrow.current);
  const isCovered = $derived((isPanelShown && isTight.current) || isListAlone);

  // A page begins at its top, however far the one before was scrolled.
  $effect(() => {
    void place;
    placeElement?.scrollTo(0, 0);
  });

  // Escape would otherwise close a panel that nobody sees.
  $effect(() => {
    if (!isPanelShown) desk.panel = null;
  });

  // What something outside leads to is not to wait behind a question about something else.
  $effect.pre(() => {
    if (desk.arrivedAt === null) return;
    // The desk closes the preview itself, unless more files have come for it.
    for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog[open]:not([data-testid=attachments])")) dialog.close();
  });
</script>

<div class={["home", { listed: desk.isListShown, paneled: isPanelShown, wide: desk.panel === "files" }]}>
  <div class="list" role={isListAlone ? "main" : undefined}>
    {#if isListAlone}<h1 class="visually-hidden">{t("groups-label")}</h1>{/if}
    <GroupList />
  </div>
  <div class="place" bind:this={placeElement}>
    {#if failure && failure.code !== hidden}
      <div class="failure stack"><ErrorText error={failure} onclose={() => (hidden = failure.code)} /><RetireGroup /></div>
    {/if}
    {#if desk.trouble}
      <div class="failure"><ErrorText error={desk.trouble} onclose={() => (desk.trouble = null)} closeId="close-trouble" /></div>
    {/if}
    {#if desk.view?.codes.lost}<div class="failure"><LostCode /></div>{/if}
    {#if place.at === "pair"}
      {#key place.group}<AddDevice {group} tab={place.tab} insteadOf={place.insteadOf ?? null} />{/key}
    {:else if place.at === "join"}
      <JoinForm group={place.group} invitation={place.invitation ?? ""} />
    {:else if place.at === "about"}
      <About />
    {:else if place.at === "issues"}
      <Issues {isCovered} />
    {:else if place.at === "phones"}
      <Phones />
    {:else if place.at === "byCode"}
      <ByCode />
    {:else if place.at === "search"}
      <Search />
    {:else if place.at === "settings"}
      <Settings />
    {:else if place.at === "start" || group === null}
      <Start />
    {:else if isJoining(group)}
      {#key group.id}<Join {group} onback={isNarrow.current ? () => (desk.isListShown = true) : undefined} />{/key}
    {:else}
      {#key `${group.id} ${desk.landings}`}<Conversation {group} {isCovered} jumpTo={"jumpTo" in place ? place.jumpTo : undefined} />{/key}
    {/if}
  </div>
  {#if isPanelShown}
    <div class="panel" role={isTight.current ? "main" : undefined}>
      {#if isTight.current}<h1 class="visually-hidden">{group === null ? t("relay-title") : groupName(group)}</h1>{/if}
      <!-- What was begun for one group, a question or a name, is not for another one. -->
      {#key group?.id}
        {#if desk.panel === "members" && group !== null}
          <MembersPanel {group} />
        {:else if desk.panel === "files" && group !== null}
          <FilesPanel {group} />
        {:else}
          <RelayPanel {group} />
        {/if}
      {/key}
    </div>
  {/if}
</div>
{#if desk.files.viewing !== null}{#key desk.files.viewing}<ImageViewer viewing={desk.files.viewing} />{/key}{/if}
{#if desk.files.saving.answer !== null}<KeepCopy answer={(isWanted) => desk.files.saving.answer?.(isWanted)} />{/if}
{#if desk.files.outgoing !== null}
  {#key desk.files.outgoing}<SendPreview outgoing={desk.files.outgoing} />{/key}
{:else if desk.files.isDraggedOver}
  <DropOverlay />
{/if}

<style>
  .home {
    display: grid;
    grid-template-columns: 17.5rem minmax(0, 1fr);
    height: 100%;
  }

  .home > div {
    position: relative;
    min-height: 0;
    overflow: hidden;
  }

  .home > .place {
    display: grid;
    grid-template: auto auto minmax(0, 1fr) / minmax(0, 1fr);
    position: relative;
    overflow: auto;
  }

  .place > :global(main) {
    grid-row: 3;
  }

  .failure {
    padding: 0.75rem;
  }

  .list {
    border-inline-end: 1px solid var(--line);
  }

  .paneled {
    grid-template-columns: 17.5rem minmax(0, 1fr) var(--panel, 20rem);
  }

  .wide {
    --panel: clamp(20rem, 33vw, 40rem);
  }

  @media (max-width: 66rem) {
    .paneled {
      grid-template-columns: 17.5rem minmax(0, 1fr);
    }

    .paneled .place {
      display: none;
    }
  }

  @media (max-width: 44rem) {
    .home {
      grid-template-columns: minmax(0, 1fr);
    }

    .list,
    .listed .place,
    .listed .panel {
      display: none;
    }

    .listed .list {
      display: block;
      border: 0;
    }
  }
</style>
