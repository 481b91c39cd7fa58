<!-- The keys are in a file of their own: its passphrase is wanted. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import DataDirectory from "../parts/DataDirectory.svelte";
  import PassphraseForm from "../parts/PassphraseForm.svelte";
  import Seal from "../parts/Seal.svelte";

  const desk = useDesk();
</script>

<main class="page" aria-labelledby="page-title">
  <div class="letter stack">
    <div class="mark"><Seal /></div>
    <h1 id="page-title">{t("passphrase-title")}</h1>
    <p>{t("passphrase-about")}</p>
    <PassphraseForm action={t("passphrase-unlock")} onsubmit={(text) => desk.api.unlock({ passphrase: text })} />
    <details>
      <summary data-testid="passphrase-lost">{t("passphrase-lost")}</summary>
      <div class="stack">
        <p>{t("passphrase-lost-about")}</p>
        {#if desk.view}<DataDirectory path={desk.view.settings.dataDirectory} />{/if}
      </div>
    </details>
  </div>
</main>
