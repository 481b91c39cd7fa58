<!-- Whether phones may connect at all. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { PhonesView } from "../../bindings/PhonesView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";

  interface Props {
    phones: PhonesView;
  }
  const { phones }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  const hint = $derived(t(phones.on ? "phones-on-about" : "phones-off-about", { port: `${phones.port}` }));

  async function change(on: boolean): Promise<void> {
    busy = true;
    failure = await attempt(() => desk.api.setPhonesOn({ on }));
    busy = false;
  }
</script>

<div class="card small stack">
  {#if failure && failure.code !== phones.failure?.code}<ErrorText error={failure} />{/if}
  <Switch on={phones.on} label={t("phones-on")} {hint} disabled={busy} onchange={change} testid="phones-switch" />
</div>
