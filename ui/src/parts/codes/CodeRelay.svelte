<!-- Which relay a code that was typed is good at: one that this device knows or finds, or
     another one by its name. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import type { CodeRelayView } from "../../bindings/CodeRelayView";
  import type { RelayOption } from "../../codes";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { t } from "../../text";

  interface Props {
    /** What is typed or chosen. */
    relay: string;
    /** Options above the known relays. The first of all these is preselected. */
    preferred?: RelayOption[];
    /** Options below them, which are never preselected. */
    further?: RelayOption[];
    /** Stands below the field for another address. */
    addressHint?: string;
    /** Whether the code comes from a computer that invites this one. */
    isForJoining?: boolean;
  }
  let { relay = $bindable(), preferred = [], further = [], addressHint = t("enter-relay-hint"), isForJoining = false }: Props = $props();

  const name = $props.id();
  const desk = useDesk();
  const known = $derived(desk.view?.codes.relays ?? []);
  const usual = $derived([...preferred, ...known.map((one) => ({ relay: one.relay, ...describe(one), testid: "code-relay-known" }))]);
  const options = $derived([...usual, ...further]);
  const isLooking = $derived(isForJoining && known.length === 0 && desk.view?.network.state === "looking");
  /** What was typed or chosen before stays, when this comes back. */
  const before = untrack(() => relay);
  const wasKnown = untrack(() => options.some((one) => one.relay === before));
  let typed = $state(wasKnown ? "" : before);
  let chosen = $state<string | null>(before === "" ? null : wasKnown ? before : "other");
  const hasChoice = $derived(options.length > 0);
  /** What is chosen now: nothing was touched yet, or what was is gone. */
  const now = $derived.by(() => {
    // What is being typed isn't taken away by a relay that is found meanwhile.
    if (!hasChoice || chosen === "other" || (chosen === null && typed !== "")) return "other";
    return (options.find((one) => one.relay === chosen) ?? usual[0])?.relay ?? "other";
  });

  /** The address appears only where the name doesn't tell two apart. */
  function describe({ relay: address, kind, name: called }: CodeRelayView): { title: string; hint: string } {
    if (kind === "group") return { title: address, hint: t("enter-relay-group", { name: cleanName(called) }) };
    const isAmbiguous = known.filter((one) => one.name === called).length > 1;
    return { title: cleanName(called), hint: isAmbiguous ? address : kind === "found" ? t("enter-relay-found") : "" };
  }

  onMount(() => {
    void desk.api.lookForRelays({ on: true });
    return () => void desk.api.lookForRelays({ on: false });
  });

  $effect(() => {
    relay = now === "other" ? typed : now;
  });
</script>

{#if hasChoice}
  <fieldset data-testid="code-relays">
    <legend>{isForJoining ? t("enter-computer") : t("enter-relay")}</legend>
    {#each options as one (one.testid + one.relay)}
      <label>
        <input type="radio" {name} checked={now === one.relay} onchange={() => (chosen = one.relay)} data-testid={one.testid} />
        <span><bdi class="title">{one.title}</bdi> <bdi class="hint">{one.hint}</bdi></span>
      </label>
    {/each}
    <label><input type="radio" {name} checked={now === "other"} onchange={() => (chosen = "other")} data-testid="code-relay-other" /><span>{t("enter-relay-other")}</span></label>
  </fieldset>
{/if}
{#if now === "other"}
  <label class="field">
    <span class={{ "visually-hidden": hasChoice }}>{isForJoining ? t("enter-computer-label") : t("enter-relay-label")}</span>
    <input class="input mono" bind:value={typed} spellcheck="false" autocomplete="off" autocapitalize="off" data-testid="code-relay" />
    <span class="hint">{isLooking ? t("enter-computer-looking") : addressHint}</span>
  </label>
{/if}

<style>
  fieldset {
    display: grid;
    gap: 0.375rem;
  }

  legend {
    padding: 0;
    margin-bottom: 0.25rem;
    font-size: 0.875rem;
    font-weight: 550;
  }

  label:not(.field) {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    min-height: 2rem;
    overflow-wrap: anywhere;
  }

  .title {
    font-weight: 600;
  }

  input[type="radio"] {
    flex: none;
    width: 1.125rem;
    height: 1.125rem;
    margin: 0;
    accent-color: var(--accent);
  }
</style>
