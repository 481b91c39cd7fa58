<!-- Which relay a new group uses. Nothing has to be chosen: this computer is the default. -->
<script lang="ts">
  import type { FoundRelayView } from "../bindings/FoundRelayView";
  import type { RelayForm } from "../relay_form.svelte";
  import { t } from "../text";
  import NetworkRelays from "./NetworkRelays.svelte";
  import TokenField from "./access/TokenField.svelte";

  interface Props {
    form: RelayForm;
    /** Handles keys in the text fields. */
    onkeydown?: (event: KeyboardEvent) => void;
  }
  let { form = $bindable(), onkeydown }: Props = $props();

  const name = $props.id();
  let typed = $state("");
  const isHere = $derived(form.address === null);

  function choose(relay: FoundRelayView): void {
    typed = relay.address;
    form.address = relay.address;
  }
</script>

<fieldset>
  <legend>{t("relay-choice")}</legend>
  <label>
    <input type="radio" {name} checked={isHere} onchange={() => (form.address = null)} data-testid="relay-here" />
    <span>{t("relay-choice-here")}</span>
  </label>
  <label>
    <input type="radio" {name} checked={!isHere} onchange={() => (form.address = typed)} data-testid="relay-elsewhere" />
    <span>{t("relay-choice-address")}</span>
  </label>
  {#if !isHere}
    <label class="field">
      <span class="visually-hidden">{t("relay-address-label")}</span>
      <input class="input mono" bind:value={typed} oninput={() => (form.address = typed)} placeholder="trueseal://…" spellcheck="false"
        autocomplete="off" {onkeydown} data-testid="relay-address" />
      <span class="hint">{t("relay-address-hint")}</span>
    </label>
    <div class="token">
      {#if form.token === null}
        <button type="button" class="link" onclick={() => form.askForToken()} data-testid="have-token">{t("token-have")}</button>
      {:else}
        <TokenField bind:value={form.token} bind:field={form.tokenField} isNeeded={form.isTokenNeeded} {onkeydown} />
      {/if}
    </div>
    <NetworkRelays chosen={form.address} onchoose={choose} />
  {/if}
</fieldset>

<style>
  fieldset {
    display: grid;
    gap: 0.375rem;
    align-content: start;
  }

  legend {
    padding: 0;
    margin-bottom: 0.25rem;
    font-size: 0.875rem;
    font-weight: 550;
  }

  .token {
    margin-block: 0.25rem 0.75rem;
  }

  .link {
    font-size: 0.875rem;
    text-align: start;
  }

  label:not(.field) {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    min-height: 2rem;
  }

  input[type="radio"] {
    flex: none;
    width: 1.125rem;
    height: 1.125rem;
    margin: 0;
    accent-color: var(--accent);
  }
</style>
