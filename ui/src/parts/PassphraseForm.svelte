<!-- Asks for a passphrase, twice when it is a new one. Never keeps it. -->
<script lang="ts">
  import { onMount, tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { strengthKeys, strengthOf } from "../passphrase";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "./ErrorText.svelte";

  interface Props {
    action: string;
    /** Given the passphrase, and the one until now where that is asked for. */
    onsubmit: (passphrase: string, current: string) => Promise<void>;
    isNew?: boolean;
    /** Whether the passphrase until now is asked for first. */
    asksCurrent?: boolean;
  }
  const { action, onsubmit, isNew = false, asksCurrent = false }: Props = $props();

  let typed = $state("");
  let again = $state("");
  let current = $state("");
  let isShown = $state(false);
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);
  let form: HTMLFormElement | undefined = $state();
  const differs = $derived(isNew && again !== "" && again !== typed);
  const isReady = $derived(typed !== "" && !busy && (!asksCurrent || current !== "") && (!isNew || again === typed));

  // `autofocus` doesn't take the focus from a button, such as the one that revealed this form.
  onMount(() => form?.querySelector("input")?.focus());

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!isReady) return;
    busy = true;
    failure = await attempt(() => onsubmit(typed, current));
    busy = false;
    if (failure === null) typed = again = current = "";
    else await tick().then(() => form?.scrollIntoView({ block: "end" }));
  }
</script>

<form class="stack" bind:this={form} onsubmit={submit}>
  {#if asksCurrent}
    <label class="field">
      <span>{t("passphrase-current")}</span>
      <!-- svelte-ignore a11y_autofocus -->
      <input class="input" type={isShown ? "text" : "password"} bind:value={current} autofocus autocomplete="current-password" data-testid="passphrase-current" />
    </label>
  {/if}
  <label class="field">
    <span>{isNew && asksCurrent ? t("passphrase-new") : t("passphrase-label")}</span>
    <!-- svelte-ignore a11y_autofocus -->
    <input class="input" type={isShown ? "text" : "password"} bind:value={typed} autofocus={!asksCurrent} data-testid="passphrase"
      autocomplete={isNew ? "new-password" : "current-password"} aria-describedby={isNew ? "passphrase-strength" : undefined} />
    {#if isNew}<span class="hint" id="passphrase-strength" aria-live="polite" data-testid="passphrase-strength">{typed === "" ? "" : t(strengthKeys[strengthOf(typed)])}</span>{/if}
  </label>
  {#if isNew}
    <label class="field">
      <span>{t("passphrase-again")}</span>
      <input class="input" type={isShown ? "text" : "password"} bind:value={again} autocomplete="new-password" aria-invalid={differs}
        aria-describedby="passphrase-differs" data-testid="passphrase-again" />
      <span class="hint" id="passphrase-differs" aria-live="polite">{differs ? t("passphrase-differs") : ""}</span>
    </label>
  {/if}
  <label class="row">
    <input type="checkbox" bind:checked={isShown} />
    {t("passphrase-show")}
  </label>
  {#if failure}<ErrorText error={failure} />{/if}
  <div>
    <button type="submit" class="button primary" disabled={!isReady} data-testid="passphrase-submit">{busy ? t("passphrase-busy") : action}</button>
  </div>
</form>

<style>
  /* As far from the edge of a dialog as everything else in it. */
  form {
    scroll-margin-bottom: 1.25rem;
  }

  input[type="checkbox"] {
    width: 1.125rem;
    height: 1.125rem;
    margin: 0;
    accent-color: var(--accent);
  }
</style>
