<!-- Nothing can be opened: why, and what can be done. The data stays as it is. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import Export from "../parts/Export.svelte";
  import RestoreBackup from "../parts/RestoreBackup.svelte";
  import RetireGroup from "../parts/RetireGroup.svelte";
  import Seal from "../parts/Seal.svelte";
  import Versions from "../parts/Versions.svelte";

  const desk = useDesk();
  const failure: AppError = $derived(desk.view?.failure ?? { code: "internal", args: {} });
  let asking = $state<"restore" | "export" | null>(null);
</script>

<main class="page" aria-labelledby="page-title">
  <div class="letter stack">
    <div class="mark"><Seal /></div>
    <h1 id="page-title">{t("failed-title")}</h1>
    <ErrorText error={failure} />
    <p class="hint">{t("failed-untouched")}</p>
    {#if desk.view?.isDataOpen}
      <p class="hint">{t("failed-ways")}</p>
      <div class="row">
        <button type="button" class="button" onclick={() => (asking = "restore")} data-testid="restore">{t("restore")}</button>
        <button type="button" class="button" onclick={() => (asking = "export")} data-testid="export">{t("export")}</button>
        <RetireGroup />
      </div>
    {/if}
    <div><button type="button" class="button primary" onclick={() => attempt(() => desk.api.quit())} data-testid="quit">{t("quit")}</button></div>
    <Versions />
  </div>
</main>
{#if asking === "restore"}
  <RestoreBackup onclose={() => (asking = null)} onrestored={(what) => { asking = null; desk.notice = what; }} />
{:else if asking === "export"}
  <Export onclose={() => (asking = null)} />
{/if}
