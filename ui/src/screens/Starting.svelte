<!-- While the profile and the keys are being opened. -->
<script lang="ts">
  import { t } from "../text";
  import Seal from "../parts/Seal.svelte";
  import Waiting from "../parts/Waiting.svelte";
</script>

<main class="page" data-testid="starting">
  <div class="mark"><Seal /></div>
  <h1 class="visually-hidden">{t("version-app")}</h1>
  <Waiting text={t("starting")} />
</main>

<style>
  main {
    gap: 1.5rem;
  }
</style>
