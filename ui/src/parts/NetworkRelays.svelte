<!-- The relays that announce themselves on this network, to choose one of; and what to do
     where none is heard. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { FoundRelayView } from "../bindings/FoundRelayView";
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { t } from "../text";

  interface Props {
    /** The address that is chosen now. */
    chosen: string | null;
    onchoose: (relay: FoundRelayView) => void;
  }
  const { chosen, onchoose }: Props = $props();

  const desk = useDesk();
  const network = $derived(desk.view?.network ?? null);
  const keys = { idle: "network-looking", looking: "network-looking", found: null, quiet: "network-quiet", blocked: "network-blocked" } as const;
  const sentence = $derived(network === null ? null : keys[network.state]);

  onMount(() => {
    void desk.api.lookForRelays({ on: true });
    return () => void desk.api.lookForRelays({ on: false });
  });
</script>

{#if network !== null}
  <section class="stack" aria-labelledby="network-title" data-testid="network-relays" data-state={network.state}>
    <h3 id="network-title">{t("network-title")}</h3>
    {#if network.relays.length > 0}
      <ul>
        {#each network.relays as relay (relay.address)}
          <li>
            <button type="button" class="button wide" aria-pressed={chosen === relay.address} onclick={() => onchoose(relay)} data-testid="found-relay">
              <span class="who">
                <strong><bdi>{cleanName(relay.name)}</bdi></strong>
                <span class="hint"><bdi>{relay.host}</bdi>{#if relay.isHere}{" · "}{t("cause-here")}{/if}</span>
                <span class="hint mono"><bdi>{relay.fingerprint}</bdi></span>
              </span>
            </button>
          </li>
        {/each}
      </ul>
      <p class="hint">{t("network-about")}</p>
    {/if}
    {#if sentence !== null}<p class="hint" role="status" data-testid="network-state">{t(sentence)}</p>{/if}
  </section>
{/if}

<style>
  h3 {
    font-size: 0.875rem;
    font-weight: 550;
  }

  li + li {
    margin-top: 0.375rem;
  }

  .who {
    display: grid;
    gap: 0.125rem;
    min-width: 0;
    text-align: start;
    overflow-wrap: anywhere;
  }

  .who .hint {
    font-weight: 400;
  }

  button {
    justify-content: flex-start;
    height: auto;
    padding-block: 0.5rem;
  }

  button[aria-pressed="true"] {
    border-color: var(--accent);
    box-shadow: inset 0 0 0 1px var(--accent);
  }

  @media (forced-colors: active) {
    button[aria-pressed="true"] {
      border-color: Highlight;
      outline: 2px solid Highlight;
    }
  }
</style>
