<!-- The first screen, and later the page that adds a group: one name, two ways on. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { nameProblem } from "../name_problem";
  import { RelayForm } from "../relay_form.svelte";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import NameField from "../parts/NameField.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Picture from "../parts/Picture.svelte";
  import RelayChoice from "../parts/RelayChoice.svelte";
  import RestoreBackup from "../parts/RestoreBackup.svelte";
  import RetireGroup from "../parts/RetireGroup.svelte";
  import Seal from "../parts/Seal.svelte";
  import LostCode from "../parts/codes/LostCode.svelte";

  const desk = useDesk();
  const isFirst = $derived(desk.view?.screen === "firstStart");
  let name = $state(desk.deviceName);
  let groupName = $state("");
  let form = $state.raw(new RelayForm(null));
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let isRestoring = $state(false);
  let nameField: HTMLInputElement | undefined = $state();

  const isNamed = $derived(nameProblem(name) === null);
  const canStart = $derived(isNamed && !busy && form.isComplete && (groupName === "" || nameProblem(groupName) === null));

  onMount(() => {
    nameField?.focus();
    nameField?.select();
  });

  async function start(): Promise<void> {
    if (!canStart) return;
    busy = true;
    const [wanted, from] = [groupName, desk.place];
    failure = await form.submit(async (relay) => {
      const { group } = await desk.api.startGroup({ deviceName: name.trim(), relay });
      // The view may not have the group yet.
      if (desk.place === from) desk.addDevice(group, relay.kind !== "thisComputer");
      if (wanted !== "") desk.trouble = await attempt(() => desk.api.renameGroup({ group, name: wanted }));
    });
    busy = false;
  }

  // The first screen is gone by then; its place is left for the first group that came back.
  function showRestored(what: string): void {
    isRestoring = false;
    const first = desk.view?.groups[0];
    if (first !== undefined) desk.openGroup(first.id);
    desk.notice = what;
  }

  function startOnEnter(event: KeyboardEvent): void {
    if (event.key === "Enter" && !event.isComposing) void start();
  }

  function join(): void {
    desk.typedName = isFirst ? name.trim() : null;
    desk.go({ at: "join", group: null });
  }
</script>

<main class={isFirst ? "page" : "sheet-page"} aria-labelledby="page-title">
  <div class="inner stack">
    {#if isFirst}
      <header>
        <div class="mark"><Seal /></div>
        <div>
          <h1 id="page-title">{t("first-title")}</h1>
          <p class="lead">{t("first-lead")}</p>
        </div>
      </header>
      {#if desk.view?.failure}<ErrorText error={desk.view.failure} /><RetireGroup />{/if}
      <LostCode />
      <NameField bind:value={name} bind:field={nameField} label={t("name-label")} hint={t("name-hint")} testid="device-name" />
    {:else}
      <PageHead title={t("start-title")} onback={() => desk.back()} />
    {/if}

    <div class={["ways", { uneven: form.address !== null }]}>
      <section class="card stack" aria-labelledby="way-start">
        <div class="title"><h2 id="way-start">{t("way-start")}</h2><Picture name="start" /></div>
        <p class="hint">{t("way-start-about")}</p>
        <div class="choices stack">
          {#if !isFirst}<NameField bind:value={groupName} bind:field={nameField} label={t("group-name")} hint={t("group-name-new-hint")} isOptional onkeydown={startOnEnter} testid="new-group-name" />{/if}
          <RelayChoice bind:form onkeydown={startOnEnter} />
          {#if failure}<ErrorText error={failure} />{/if}
        </div>
        <div class="go">
          <button type="button" class="button primary" onclick={start} data-testid="start-group" disabled={!canStart}>
            {busy ? t("start-group-busy") : t("start-group")}
          </button>
        </div>
      </section>
      <section class="card stack" aria-labelledby="way-join">
        <div class="title"><h2 id="way-join">{t("way-join")}</h2><Picture name="join" /></div>
        <p class="hint">{t("way-join-about")}</p>
        <button type="button" class="button" onclick={join} disabled={!isNamed} data-testid="join-with-code">{t("join-with-code")}</button>
      </section>
    </div>
    <div class="row back">
      <span class="hint">{t("by-code-way")}</span>
      <button type="button" class="button quiet" onclick={() => desk.go({ at: "byCode" })} data-testid="texts-way">{t("by-code-title")}</button>
    </div>
    {#if isFirst}
      <div class="row back">
        <span class="hint">{t("restore-first")}</span>
        <button type="button" class="button quiet" onclick={() => (isRestoring = true)} data-testid="restore">{t("restore")}</button>
      </div>
    {/if}
  </div>
</main>
{#if isRestoring}<RestoreBackup onclose={() => (isRestoring = false)} onrestored={showRestored} />{/if}

<style>
  /* What holds the page scrolls it, and the button below sticks to that. */
  main {
    overflow: visible;
  }

  .inner {
    width: min(100%, var(--page));
    gap: 1rem;
  }

  header {
    display: flex;
    align-items: center;
    gap: 1.25rem;
  }

  h1 {
    font-size: clamp(1.5rem, 5vw, 1.75rem);
  }

  .lead {
    margin-top: 0.25rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }

  .ways .button {
    scroll-margin-bottom: 1.5rem;
  }

  /* A low window, or a server's address with a token and a list of relays, would put it below the fold. */
  .go {
    position: sticky;
    bottom: 0;
    display: grid;
    margin: -0.5rem;
    padding: 0.5rem;
    background: var(--sheet);
  }

  .choices {
    flex: 1;
  }

  .choices :global(:is(input, button, .error)) {
    scroll-margin-bottom: 4.5rem;
  }

  .ways {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 17rem), 1fr));
    gap: 1rem;
  }

  .uneven {
    align-items: start;
  }

  .back + .back {
    margin-top: -0.75rem;
  }

  /* Not a grid, where a button could stick only within its own row. */
  .ways > .stack {
    display: flex;
    flex-direction: column;
  }

  .ways > .stack > .button {
    margin-top: auto;
  }

  .title {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1rem;
  }

  .back .button {
    padding-inline: 0.25rem;
  }
</style>
