<!-- Starts pairing a phone at once, and shows why that failed or how it ended. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { PhonePairingView } from "../../bindings/PhonePairingView";
  import type { PhoneRoute } from "../../bindings/PhoneRoute";
  import { useDesk } from "../../desk";
  import { phoneSettings } from "../../phone_settings";
  import { closedAbout, closedSentence } from "../../phones";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Empty from "../Empty.svelte";
  import ErrorText from "../ErrorText.svelte";
  import PhoneDoor from "../phones/PhoneDoor.svelte";
  import PhonePairing from "../phones/PhonePairing.svelte";
  import Waiting from "../Waiting.svelte";

  interface Props {
    /** The known phone to pair again. */
    insteadOf: string | null;
    /** The group whose relay is preferred, if it pairs phones. */
    group: string | null;
  }
  const { insteadOf, group }: Props = $props();

  const desk = useDesk();
  const phones = $derived(desk.view?.phones ?? null);
  const { httpsAddress } = $derived(phoneSettings(desk.view));
  let failure = $state.raw<AppError | null>(null);
  /** Whether a code has been shown since the last start: only then is an end about this one. */
  let wasShown = $state(false);
  /** The code that stays on the screen, with the focus, while another replaces it. */
  let replaced = $state.raw<{ pairing: PhonePairingView; route: PhoneRoute } | null>(null);
  let changeFailure = $state.raw<AppError | null>(null);
  /** The route that the user chose last, for the next code. */
  let route: PhoneRoute | null = null;
  const waitsForCertificate = $derived(phones?.waitsForCertificate ?? false);
  const pairing = $derived(phones?.pairing ?? replaced?.pairing ?? null);
  const needsRelay = $derived(failure?.code === "phones-need-relay");
  const ended = $derived(wasShown && phones?.pairingClosed !== "paired" ? (phones?.pairingClosed ?? null) : null);

  if (untrack(() => !phones?.pairing || insteadOf !== null)) void start();

  $effect(() => {
    if (phones?.pairing) wasShown = true;
  });

  $effect(() => {
    if (needsRelay && desk.view?.relay.state === "on") untrack(() => void start());
  });

  async function start(): Promise<void> {
    failure = null;
    wasShown = false;
    changeFailure = null;
    failure = await attempt(() => desk.api.startPhonePairing({ insteadOf, group, route }));
    if (failure !== null) route = null;
  }

  async function startWithoutHttps(): Promise<void> {
    route = { kind: "address" };
    await start();
  }

  /** Replaces the code by one for `wanted`, after `prepare`. */
  async function change(wanted: PhoneRoute, prepare?: () => Promise<void>): Promise<void> {
    if (pairing === null) return;
    const own = { pairing, route: wanted };
    replaced = own;
    const error = await attempt(async () => {
      await prepare?.();
      await desk.api.startPhonePairing({ insteadOf, group, route: wanted });
    });
    // A later choice has taken over.
    if (replaced !== own) return;
    if (error === null) route = wanted;
    changeFailure = error;
    replaced = null;
  }
</script>

{#if pairing !== null}
  <div class="stack">
    {#if changeFailure}<ErrorText error={changeFailure} />{/if}
    {#if waitsForCertificate}<Waiting text={t("phones-https-waiting")} />{/if}
    <PhonePairing
      {pairing}
      wanted={replaced?.route ?? null}
      {httpsAddress}
      onroute={change}
      oninterface={(name) => change({ kind: "address" }, () => desk.api.setRelayInterface({ interface: name }))}
    />
  </div>
{:else if phones && (needsRelay || (failure && phones.failure))}
  <div class="stack"><PhoneDoor {phones} onfixed={start} /></div>
{:else if failure}
  <div class="stack">
    <ErrorText error={failure} />
    <div class="row">
      <button type="button" class="button" onclick={start} data-testid="new-code">{t("try-again")}</button>
      {#if httpsAddress !== null && failure.code === "phone-server-unknown"}
        <button type="button" class="button" onclick={() => desk.go({ at: "phones" })} data-testid="edit-https">
          {t("phones-https-change")}
        </button>
        <button type="button" class="button" onclick={startWithoutHttps} data-testid="pair-without-https">
          {t("phone-pair-without-https")}
        </button>
      {/if}
    </div>
  </div>
{:else if ended !== null}
  <div class="card" role="status" data-testid="pairing-ended" data-end={ended}>
    <Empty picture="closed" title={closedSentence(ended)} about={closedAbout(ended)}>
      <button type="button" class="button primary" onclick={start} data-testid="new-code">{t("code-new")}</button>
    </Empty>
  </div>
{:else}
  <Waiting text={t(waitsForCertificate ? "phones-https-waiting" : "code-preparing")} />
{/if}
