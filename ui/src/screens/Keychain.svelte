<!-- The keychain can't be used: which trouble it is, in its own words, and a safe way on.
     Never a fresh empty start over a profile that exists. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { KeychainTrouble } from "../bindings/KeychainTrouble";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { formatTime, t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import PassphraseForm from "../parts/PassphraseForm.svelte";
  import Seal from "../parts/Seal.svelte";

  const keys: Record<KeychainTrouble, string> = {
    damaged: "error-keychain-unusable-damaged",
    dismissed: "keychain-dismissed",
    locked: "keychain-locked",
    missing: "keychain-missing",
    otherProfile: "error-keychain-unusable-damaged",
  };
  const desk = useDesk();
  let triedMs = $state<number | null>(null);
  const kind = $derived(desk.view?.keychain?.kind ?? "missing");
  const key = $derived(keys[kind]);
  const mayChoose = $derived(desk.view?.keychain?.mayChoosePassphrase ?? false);
  /** Locked by the person or by itself; once that doesn't open, the keychain is what is wrong. */
  const isLocked = $derived(desk.isLocked && triedMs === null);
  let choosing = $state(false);
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);
  let button: HTMLButtonElement | undefined = $state();

  onMount(() => {
    if (isLocked) button?.focus();
  });

  async function tryAgain(): Promise<void> {
    busy = true;
    const refused = await attempt(() => desk.api.tryKeychainAgain());
    // The page itself says what is wrong with the keychain; only other trouble is added.
    failure = refused?.code === "keychain-unusable" ? null : refused;
    triedMs = Date.now();
    busy = false;
  }
</script>

<main class="page" aria-labelledby="page-title">
  <div class="letter stack">
    <div class="mark"><Seal /></div>
    {#if isLocked}
      <h1 id="page-title" data-testid="locked">{t("locked-title")}</h1>
      <p>{t("locked-about")}</p>
    {:else}
      <h1 id="page-title" data-testid="keychain-trouble" data-kind={kind}>{t(key)}</h1>
      {#if !choosing}
        <p>{t(`${key}.why`)}</p>
        <p>{t(`${key}.action`)}</p>
      {/if}
    {/if}
    {#if failure}<ErrorText error={failure} />
    {:else if triedMs !== null}<p class="hint" role="status">{t("keychain-still", { time: formatTime(triedMs) })}</p>{/if}
    <div class="row">
      <button type="button" class={["button", { primary: !choosing }]} disabled={busy} onclick={tryAgain} bind:this={button} data-testid="try-keychain-again">
        {busy ? t("keychain-trying") : isLocked ? t("locked-unlock") : t("try-again")}
      </button>
      {#if mayChoose && !choosing}
        <button type="button" class="button" onclick={() => (choosing = true)} data-testid="use-passphrase">{t("keychain-use-passphrase")}</button>
      {/if}
    </div>
    {#if mayChoose && choosing}
      <section class="card stack" aria-labelledby="passphrase-title">
        <h2 id="passphrase-title">{t("passphrase-choose-title")}</h2>
        <p>{t("passphrase-choose-about")}</p>
        <PassphraseForm isNew action={t("passphrase-choose")} onsubmit={(text) => desk.api.choosePassphrase({ passphrase: text })} />
      </section>
    {:else if !mayChoose && !isLocked}
      <p class="hint">{t("keychain-data-safe")}</p>
    {/if}
  </div>
</main>
