<!-- Where a phone's code leads: this computer's address, its name, its HTTPS address, or a server. -->
<script lang="ts">
  import type { PhonePairingView } from "../../bindings/PhonePairingView";
  import type { PhoneRoute } from "../../bindings/PhoneRoute";
  import { routeId, routeLabel } from "../../phones";
  import { t } from "../../text";

  interface Props {
    pairing: PhonePairingView;
    /** The route that is being prepared. */
    wanted: PhoneRoute | null;
    httpsAddress: string | null;
    onchoose: (route: PhoneRoute) => void;
  }
  const { pairing, wanted, httpsAddress, onchoose }: Props = $props();

  const name = $props.id();
  const chosen = $derived(routeId(wanted ?? pairing.route));
</script>

{#if pairing.routes.length > 1}
  <fieldset>
    <legend>{t("phone-route")}</legend>
    {#each pairing.routes as route (routeId(route))}
      <label data-testid="phone-route-{route.kind}">
        <input
          type="radio"
          {name}
          checked={routeId(route) === chosen}
          onchange={() => {
            onchoose(route);
          }}
        />
        {routeLabel(route, httpsAddress)}
      </label>
    {/each}
  </fieldset>
{/if}

<style>
  fieldset {
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }

  legend {
    padding: 0;
    font-weight: 600;
  }

  label {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    min-height: 1.75rem;
    overflow-wrap: anywhere;
  }

  input {
    flex: none;
    accent-color: var(--accent);
  }
</style>
