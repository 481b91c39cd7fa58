<!-- Which relay a new group uses. Nothing has to be chosen: this computer is the default. -->
<script lang="ts">
  import type { FoundRelayView } from "../bindings/FoundRelayView";
  import { t } from "../text";
  import NetworkRelays from "./NetworkRelays.svelte";

  interface Props {
    /** The typed address; null while this computer is chosen. */
    address: string | null;
    /** Handles keys in the address field. */
    onkeydown?: (event: KeyboardEvent) => void;
  }
  let { address = $bindable(), onkeydown }: Props = $props();

  const name = $props.id();
  let typed = $state("");
  const isHere = $derived(address === null);

  function choose(relay: FoundRelayView): void {
    typed = relay.address;
    address = relay.address;
  }
</script>

<fieldset>
  <legend>{t("relay-choice")}</legend>
  <label>
    <input type="radio" {name} checked={isHere} onchange={() => (address = null)} data-testid="relay-here" />
    <span>{t("relay-choice-here")}</span>
  </label>
  <label>
    <input type="radio" {name} checked={!isHere} onchange={() => (address = typed)} data-testid="relay-elsewhere" />
    <span>{t("relay-choice-address")}</span>
  </label>
  {#if !isHere}
    <label class="field">
      <span class="visually-hidden">{t("relay-address-label")}</span>
      <input class="input mono" bind:value={typed} oninput={() => (address = typed)} placeholder="trueseal://…" spellcheck="false"
        autocomplete="off" {onkeydown} data-testid="relay-address" />
      <span class="hint">{t("relay-address-hint")}</span>
    </label>
    <NetworkRelays chosen={address} onchoose={choose} />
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

  .field {
    margin-bottom: 0.75rem;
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
