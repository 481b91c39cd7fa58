<!-- Starts pairing a phone at once, and shows why that failed or how it ended. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import { useDesk } from "../../desk";
  import { closedAbout, closedSentence } from "../../phones";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Empty from "../Empty.svelte";
  import ErrorText from "../ErrorText.svelte";
  import PhoneDoor from "../phones/PhoneDoor.svelte";
  import PhonePairing from "../phones/PhonePairing.svelte";
  import Waiting from "../Waiting.svelte";

  interface Props {
    /** The phone that the new one replaces. */
    insteadOf: string | null;
  }
  const { insteadOf }: Props = $props();

  const desk = useDesk();
  const phones = $derived(desk.view?.phones ?? null);
  let failure = $state.raw<AppError | null>(null);
  /** Whether a code has been shown since the last start: only then is an end about this one. */
  let wasShown = $state(false);
  const needsRelay = $derived(failure?.code === "phones-need-relay");
  const ended = $derived(wasShown && phones?.pairingClosed !== "paired" ? (phones?.pairingClosed ?? null) : null);

  if (!untrack(() => phones?.pairing)) void start();

  $effect(() => {
    if (phones?.pairing) wasShown = true;
  });

  $effect(() => {
    if (needsRelay && desk.view?.relay.state === "on") untrack(() => void start());
  });

  async function start(): Promise<void> {
    failure = null;
    wasShown = false;
    failure = await attempt(() => desk.api.startPhonePairing(insteadOf));
  }
</script>

{#if phones?.pairing}
  <PhonePairing pairing={phones.pairing} />
{:else if phones && (needsRelay || (failure && phones.failure))}
  <div class="stack"><PhoneDoor {phones} onfixed={start} /></div>
{:else if failure}
  <div class="stack">
    <ErrorText error={failure} />
    <div><button type="button" class="button" onclick={start} data-testid="new-code">{t("try-again")}</button></div>
  </div>
{:else if ended !== null}
  <div class="card" role="status" data-testid="pairing-ended" data-end={ended}>
    <Empty picture="closed" title={closedSentence(ended)} about={closedAbout(ended)}>
      <button type="button" class="button primary" onclick={start} data-testid="new-code">{t("code-new")}</button>
    </Empty>
  </div>
{:else}
  <Waiting text={t("code-preparing")} />
{/if}
