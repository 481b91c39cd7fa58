<!-- A group's photos, other files and links, with a filter by name and by device. -->
<script lang="ts">
  import { onMount, tick, untrack } from "svelte";
  import type { GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { offerTitle } from "../../files/offer";
  import { canWrite } from "../../groups";
  import { ItemActions } from "../../library/actions.svelte";
  import { Devices } from "../../library/devices";
  import { filterItems, type Kind, KINDS, termsOf } from "../../library/items";
  import { Library } from "../../library/library";
  import { formatNumber, t } from "../../text";
  import { isStrayTyping } from "../../text_input";
  import Empty from "../Empty.svelte";
  import ErrorText from "../ErrorText.svelte";
  import RemoveCopy from "../files/RemoveCopy.svelte";
  import Icon from "../Icon.svelte";
  import Panel from "../Panel.svelte";
  import Tabs from "../Tabs.svelte";
  import Waiting from "../Waiting.svelte";
  import FileOptions from "./FileOptions.svelte";
  import ItemRow from "./ItemRow.svelte";
  import MonthList from "./MonthList.svelte";
  import PhotoTile from "./PhotoTile.svelte";

  const { group }: { group: GroupView } = $props();

  /** How long typing has to pause before the number of results is spoken. */
  const SPEAK_MS = 700;

  const kindKeys = { photos: "files-photos", files: "files-files", links: "files-links" };
  const desk = useDesk();
  const id = untrack(() => group.id);
  const library = new Library(desk.api, id);
  const actions = new ItemActions(desk, library);
  let panel: Panel | undefined = $state();
  let list: MonthList | undefined = $state();
  let field: HTMLInputElement | undefined = $state();
  let showsOptions = $state(false);
  let name = $state("");
  let deviceKey = $state("");
  let kind = $state<Kind>(desk.files.listedKind);
  /** Whether the user has chosen the tab since the filter last changed. */
  let isKindChosen = $state(false);

  const items = $derived(library.items);
  const devices = $derived(new Devices(items, [group.me, ...group.members]));
  const device = $derived(devices.all.some(({ key }) => key === deviceKey) ? deviceKey : "");
  const terms = $derived(termsOf(name));
  const isFiltered = $derived(terms.length > 0 || device !== "");
  const found = $derived(
    filterItems(device === "" ? items : items.filter((item) => devices.of(item)?.key === device), terms),
  );
  const photoPositions = $derived(found.photos.map(({ position }) => position));
  const foundCount = $derived(found.photos.length + found.files.length + found.links.length);
  const tabs = $derived(
    KINDS.map((one) => ({
      id: one,
      label: t(kindKeys[one]),
      count: library.isComplete && found[one].length > 0 ? formatNumber(found[one].length) : "",
      testid: `tab-${one}`,
    })),
  );

  onMount(() => {
    desk.files.library = library;
    library.refresh(0);
    field?.focus();
    return () => {
      library.close();
      if (desk.files.library === library) desk.files.library = null;
    };
  });

  // A name is typed without a thought for its tab, so an empty tab gives way to one with results.
  $effect(() => {
    if (!isKindChosen && library.isComplete && found[kind].length === 0)
      kind = KINDS.find((one) => found[one].length > 0) ?? kind;
  });

  $effect(() => {
    if (!isFiltered || !library.isComplete) return;
    const spoken = t("search-found", { count: foundCount });
    const timer = setTimeout(() => desk.say(spoken), SPEAK_MS);
    return () => clearTimeout(timer);
  });

  function choose(chosen: Kind): void {
    kind = desk.files.listedKind = chosen;
    isKindChosen = true;
  }

  function setFilter(toName: string, toDevice: string): void {
    [name, deviceKey, isKindChosen] = [toName, toDevice, false];
  }

  function clearFilter(): void {
    setFilter("", "");
    field?.focus();
  }

  function handleFieldKey(event: KeyboardEvent): void {
    if (event.isComposing) return;
    if (event.key === "ArrowDown" || event.key === "Enter") list?.focus();
    else if (event.key === "Escape" && isFiltered) clearFilter();
    else return;
    event.preventDefault();
  }

  /** Typing in the list goes to the filter, and not to the conversation beside it. */
  function handleKey(event: KeyboardEvent): void {
    if (event.ctrlKey || event.metaKey || !isStrayTyping(event)) return;
    event.stopPropagation();
    field?.focus();
  }

  async function showOptions(show: boolean): Promise<void> {
    showsOptions = show;
    await tick();
    if (show) panel?.focus();
    else document.getElementById("open-file-options")?.focus();
  }
</script>

{#snippet deviceOptions(isPhone: boolean, label: string)}
  {const some = $derived(devices.all.filter((one) => one.isPhone === isPhone))}
  {#if some.length > 0}
    <optgroup {label}>
      {#each some as one (one.key)}<option value={one.key}>{one.label}</option>{/each}
    </optgroup>
  {/if}
{/snippet}

{#if showsOptions && canWrite(group)}
  <Panel bind:this={panel} title={t("files-options.title")} testid="files-panel" onback={() => showOptions(false)}>
    <FileOptions {group} />
  </Panel>
{:else}
  <Panel title={t("files-title")} testid="files-panel">
    {#snippet tools()}
      {#if canWrite(group)}
        <button
          type="button"
          class="button small quiet"
          id="open-file-options"
          onclick={() => showOptions(true)}
          data-testid="files-options"
        >
          <Icon name="settings" size="small" />{t("files-options")}
        </button>
      {/if}
    {/snippet}
    <!-- svelte-ignore a11y_no_static_element_interactions -->
    <div class="library" onkeydown={handleKey} data-testid="files-library" data-complete={library.isComplete}>
      <div class="filter" role="search" aria-label={t("files-filter")}>
        <input
          class="input"
          type="search"
          dir="auto"
          aria-label={t("files-filter-name")}
          placeholder={t("files-filter-name")}
          autocomplete="off"
          spellcheck="false"
          bind:this={field}
          bind:value={() => name, (typed) => setFilter(typed, device)}
          onkeydown={handleFieldKey}
          data-testid="files-name"
        />
        <select
          class="select"
          aria-label={t("files-filter-device")}
          bind:value={() => device, (chosen) => setFilter(name, chosen)}
          data-testid="files-device"
        >
          <option value="">{t("files-filter-device.all")}</option>
          {@render deviceOptions(false, t("files-filter-device.computers"))}
          {@render deviceOptions(true, t("files-filter-device.phones"))}
        </select>
      </div>
      {#if actions.failure}<ErrorText error={actions.failure} onclose={() => (actions.failure = null)} />{/if}
      {#if library.failure}
        <ErrorText error={library.failure} />
        <button type="button" class="button" onclick={() => library.refresh(0)} data-testid="files-retry">
          {t("try-again")}
        </button>
      {/if}
      <Tabs {tabs} chosen={kind} label={t("files-kinds")} onchoose={choose} isCompact>
        {#if found[kind].length > 0}
          <!-- Other results begin at their top. -->
          {#key [kind, device, ...terms].join("\n")}
            <MonthList
              bind:this={list}
              items={found[kind]}
              isGrid={kind === "photos"}
              ondraw={(positions) => void library.messages.want(positions)}
              onmenu={(item, at) => actions.openMenu(item, at)}
            >
              {#snippet children(item, tabindex)}
                {const message = $derived(library.messages.at(item.position))}
                {#if item.kind === "photos"}
                  {const onclick = $derived(() => void actions.activate(item, () => photoPositions))}
                  <PhotoTile {item} {message} {actions} {tabindex} {onclick} />
                {:else}
                  <ItemRow {item} {message} device={devices.of(item)?.label ?? ""} {terms} {actions} {tabindex} />
                {/if}
              {/snippet}
            </MonthList>
          {/key}
          {#if isFiltered && !library.isComplete}<Waiting text={t("search-busy")} />{/if}
        {:else if !library.isComplete}
          {#if library.failure === null}<Waiting text={t("messages-loading")} />{/if}
        {:else if isFiltered}
          <Empty picture="search" title={t("files-nothing")} about={t("files-nothing.about")} testid="files-nothing">
            <button type="button" class="button small" onclick={clearFilter} data-testid="files-clear">
              {t("files-nothing.clear")}
            </button>
          </Empty>
        {:else}
          <Empty
            picture="none"
            title={t(`${kindKeys[kind]}.none`)}
            about={t(`${kindKeys[kind]}.about`)}
            testid="files-empty"
          />
        {/if}
      </Tabs>
    </div>
  </Panel>
{/if}
{#if actions.removing !== null}
  <RemoveCopy
    group={id}
    position={actions.removing.position}
    name={offerTitle(actions.removing)}
    onclose={() => (actions.removing = null)}
  />
{/if}

<style>
  /* It fills the panel below its header, down to the window's edge. */
  .library {
    display: flex;
    flex-direction: column;
    gap: 0.5rem;
    min-height: calc(100% - 1.25rem);
    margin-block: -0.5rem -1.5rem;
  }

  .filter {
    display: grid;
    grid-template-columns: minmax(0, 1fr) fit-content(45%);
    gap: 0.5rem;
  }

  .input {
    min-height: 2.5rem;
    padding-block: 0.25rem;
  }

  .select {
    width: 100%;
    min-width: 0;
    text-overflow: ellipsis;
  }
</style>
