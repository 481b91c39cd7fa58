<!-- The first screen, and later the page that adds a group: one name, two ways on. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import Icon from "../parts/Icon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Picture from "../parts/Picture.svelte";
  import RelayChoice from "../parts/RelayChoice.svelte";
  import RestoreBackup from "../parts/RestoreBackup.svelte";
  import RetireGroup from "../parts/RetireGroup.svelte";
  import Seal from "../parts/Seal.svelte";
  import LostCode from "../parts/codes/LostCode.svelte";

  const NAME_BYTES_MAX = 64;
  const desk = useDesk();
  const isFirst = $derived(desk.view?.screen === "firstStart");
  let name = $state(desk.deviceName);
  let address = $state<string | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let isRestoring = $state(false);
  let starter: HTMLButtonElement | undefined = $state();

  const nameProblem = $derived.by(() => {
    if (name.trim() === "") return t("name-empty");
    const bytes = new TextEncoder().encode(name.trim()).length;
    return bytes > NAME_BYTES_MAX ? t("name-too-long", { bytes, max: NAME_BYTES_MAX }) : null;
  });

  async function start(): Promise<void> {
    if (nameProblem !== null || busy) return;
    busy = true;
    const relay = address === null ? { kind: "thisComputer" as const } : { kind: "address" as const, address: address.trim() };
    failure = await attempt(async () => {
      const { group } = await desk.api.startGroup({ deviceName: name.trim(), relay });
      desk.go({ at: "pair", group, tab: "show" });
    });
    busy = false;
    if (failure !== null) await tick().then(() => starter?.scrollIntoView({ block: "nearest" }));
  }

  // The first screen is gone by then; its place is left for the first group that came back.
  function showRestored(): void {
    isRestoring = false;
    const first = desk.view?.groups[0];
    if (first !== undefined) desk.openGroup(first.id);
  }

  function join(): void {
    if (nameProblem !== null) return;
    desk.typedName = isFirst ? name.trim() : null;
    desk.go({ at: "pair", group: null, tab: "enter" });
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
      <label class="field">
        <span>{t("name-label")}</span>
        <input class="input name" bind:value={name} autocomplete="off" spellcheck="false" data-testid="device-name"
          aria-invalid={nameProblem !== null} aria-describedby="name-hint" />
        <span class="hint" class:problem={nameProblem !== null} id="name-hint" aria-live="polite">{nameProblem ?? t("name-hint")}</span>
      </label>
    {:else}
      <PageHead title={t("start-title")} onback={() => desk.back()} />
    {/if}

    <div class="ways" class:uneven={address !== null}>
      <section class="card stack" aria-labelledby="way-start">
        <div class="title"><h2 id="way-start">{t("way-start")}</h2><Picture name="start" /></div>
        <p class="hint">{t("way-start-about")}</p>
        <div class="stack">
          <RelayChoice bind:address />
          {#if failure}<ErrorText error={failure} />{/if}
        </div>
        <button type="button" class="button primary" bind:this={starter} onclick={start} data-testid="start-group"
          disabled={busy || nameProblem !== null || address?.trim() === ""}>
          {busy ? t("start-group-busy") : t("start-group")}
        </button>
      </section>
      <section class="card stack" aria-labelledby="way-join">
        <div class="title"><h2 id="way-join">{t("way-join")}</h2><Picture name="join" /></div>
        <p class="hint">{t("way-join-about")}</p>
        <ul class="forms">
          <li><Icon name="copy" />{t("way-join-link")}</li>
          <li><Icon name="picture" />{t("way-join-picture")}</li>
          <li><Icon name="pen" />{t("way-join-typed")}</li>
        </ul>
        <button type="button" class="button" onclick={join} disabled={nameProblem !== null} data-testid="join-with-code">{t("join-with-code")}</button>
      </section>
    </div>
    <div class="row back">
      <span class="hint">{t("texts-way")}</span>
      <button type="button" class="button quiet" onclick={() => desk.go({ at: "texts" })} data-testid="texts-way">{t("texts-title")}</button>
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

  .name {
    max-width: 26rem;
    font-size: 1.125rem;
  }

  .problem {
    color: var(--bad);
    font-weight: 550;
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

  .ways > .stack {
    grid-template-rows: auto auto 1fr auto;
  }

  .title {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1rem;
  }

  .forms {
    display: grid;
    align-content: start;
    gap: 0.375rem;
  }

  .back .button {
    padding-inline: 0.25rem;
  }

  .forms li {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    min-height: 2rem;
  }
</style>
