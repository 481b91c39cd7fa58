<!-- The switch that has the router forward the ports of a private relay, and what came of it. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { OutsideView } from "../../bindings/OutsideView";
  import { useDesk } from "../../desk";
  import { hostOf } from "../../reach";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";
  import Waiting from "../Waiting.svelte";
  import OutsideAddress from "./OutsideAddress.svelte";

  interface Props {
    outside: OutsideView;
  }
  const { outside }: Props = $props();

  const desk = useDesk();
  let refusal = $state.raw<AppError | null>(null);
  /** A failure from before the panel was opened isn't announced. */
  let wasSwitched = $state(false);
  const failure = $derived(refusal ?? outside.failure);

  async function change(on: boolean): Promise<void> {
    wasSwitched = true;
    refusal = await attempt(() => desk.api.setRelayOutside({ on }));
  }
</script>

<section class="stack" aria-label={t("outside-switch")} data-testid="outside-card" data-state={outside.state}>
  <Switch on={outside.state !== "off"} label={t("outside-switch")} onchange={change} testid="outside-switch" />
  <p class="hint">{t("outside-about")}</p>
  {#if failure}
    <ErrorText error={failure} announce={wasSwitched} />
    <div>
      <button type="button" class="button small" onclick={() => change(true)} data-testid="outside-retry">
        {t("try-again")}
      </button>
    </div>
  {:else if outside.address !== null}
    <div class="address">
      <p role="status" data-testid="outside-address">{t("outside-on", { host: hostOf(outside.address) })}</p>
      <CopyButton text={outside.address} label={t("copy")} small />
    </div>
  {:else if outside.state === "asking"}
    <Waiting text={t("outside-asking")} />
  {:else if outside.state === "relayOff"}
    <p role="status">{t("outside-relay-off")}</p>
  {/if}
  <OutsideAddress />
</section>

<style>
  .address {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 0.375rem;
  }

  .address p {
    color: var(--good);
    font-weight: 550;
  }
</style>
