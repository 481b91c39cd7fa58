<!-- While the profile and the keys are being opened, and while a group is being upgraded. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import Seal from "../parts/Seal.svelte";
  import Waiting from "../parts/Waiting.svelte";

  const desk = useDesk();
  const percent = $derived(desk.view?.upgradePercent ?? null);
  const text = $derived(percent === null ? t("starting") : t("starting-upgrade"));
</script>

<main class="page" data-testid="starting">
  <div class="mark"><Seal /></div>
  <h1 class="visually-hidden">{t("version-app")}</h1>
  <Waiting {text} />
  {#if percent !== null}
    <progress aria-label={text} max="100" value={percent} data-testid="upgrade-progress"></progress>
  {/if}
</main>

<style>
  main {
    gap: 1.5rem;
  }

  progress {
    width: min(100%, 20rem);
    height: 0.5rem;
    accent-color: var(--accent);
  }
</style>
