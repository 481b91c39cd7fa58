<!-- A pairing with a phone: the code, then the digits that both screens must show. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { PhonePairingStep } from "../../bindings/PhonePairingStep";
  import type { PhonePairingView } from "../../bindings/PhonePairingView";
  import type { PhoneRoute } from "../../bindings/PhoneRoute";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { routeCaution, routeInstructions } from "../../phones";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import MatchButtons from "../add_device/MatchButtons.svelte";
  import CopyButton from "../CopyButton.svelte";
  import Countdown from "../Countdown.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import QrCard from "../QrCard.svelte";
  import InterfaceChoice from "../reach/InterfaceChoice.svelte";
  import Waiting from "../Waiting.svelte";
  import KnownPhones from "./KnownPhones.svelte";
  import PhoneRoutes from "./PhoneRoutes.svelte";
  import PhoneSharing from "./PhoneSharing.svelte";

  interface Props {
    pairing: PhonePairingView;
    /** The route whose code is being prepared in place of this one. */
    wanted: PhoneRoute | null;
    httpsAddress: string | null;
    onroute: (route: PhoneRoute) => void;
    oninterface: (name: string | null) => void;
  }
  const { pairing, wanted, httpsAddress, onroute, oninterface }: Props = $props();

  const LIFE_MS = 5 * 60_000;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let heading: HTMLElement | undefined = $state();
  let known: PhonePairingStep | null = null;
  const name = $derived(pairing.name === null ? t("phone-unnamed") : cleanName(pairing.name));
  const caution = $derived(routeCaution(pairing, httpsAddress));
  /** In two groups of three, as people read digits out. */
  const digits = $derived(pairing.digits?.replace(/(\d{3})(\d{3})/, "$1 $2") ?? "");

  // Each step is said; the digits one by one, as they are compared.
  $effect(() => {
    if (pairing.step === known) return;
    known = pairing.step;
    if (pairing.step === "compare") {
      desk.say(t("phone-digits-spoken", { name, digits: (pairing.digits ?? "").split("").join(" ") }));
      void tick().then(() => heading?.focus());
    } else if (pairing.step === "contacted") desk.say(t("phone-contacted"));
    else if (pairing.step === "finishing") desk.say(t("phone-finishing"));
  });

  async function run(work: () => Promise<unknown>): Promise<void> {
    busy = true;
    failure = await attempt(work);
    busy = false;
  }
</script>

<section class={["stack", { card: pairing.step === "compare" || pairing.step === "finishing" }]} aria-labelledby="phone-pairing-title" data-testid="phone-pairing" data-step={pairing.step}>
  {#if pairing.step === "compare"}
    <h2 id="phone-pairing-title" tabindex="-1" bind:this={heading}>{t("phone-compare", { name })}</h2>
    <p class="digits" translate="no">
      <span aria-hidden="true" data-testid="phone-digits">{digits}</span>
      <span class="visually-hidden">{(pairing.digits ?? "").split("").join(" ")}</span>
    </p>
    <KnownPhones phones={desk.view?.phones.phones ?? []} chosen={pairing.insteadOf} onchoose={(phone) => run(() => desk.api.continuePhone({ phone }))} />
    {#if failure}<ErrorText error={failure} />{/if}
    <MatchButtons compared={(pairing.digits ?? "").split("")} disabled={busy} onanswer={(isMatch) => run(() => (isMatch ? desk.api.confirmPhone() : desk.api.declinePhone()))} testids={["phone-same", "phone-different"]} />
    <p class="hint">{t("phone-compare-why")}</p>
    <details>
      <summary data-testid="phone-sees">{t("phone-will-see", { count: pairing.sharing.groups.length })}</summary>
      <PhoneSharing title={t("phone-sees-newcomer")} sharing={pairing.sharing} onchange={(sharing) => desk.api.setPhoneSharing({ phone: null, sharing })} />
    </details>
  {:else if pairing.step === "finishing"}
    <h2 id="phone-pairing-title" tabindex="-1" bind:this={heading}>{t("phone-finishing-title", { name })}</h2>
    <Waiting text={t("phone-finishing")} />
    <p class="hint">{t("phone-finishing-about")}</p>
  {:else}
    <div class="code-and-text">
      <div class="stack">
        {#if pairing.qrSvg !== null && wanted === null}
          <QrCard svg={pairing.qrSvg} />
        {:else if pairing.step === "contacted"}
          <div class="used" role="img" aria-label={t("phone-code-used")} data-testid="phone-code-used"><span>{t("phone-code-used")}</span></div>
        {:else}
          <Waiting text={t("code-preparing")} />
        {/if}
      </div>
      <div class="stack">
        <h2 id="phone-pairing-title" tabindex="-1" bind:this={heading}>{pairing.step === "contacted" ? t("phone-finishing") : t("phone-pairing-title")}</h2>
        {#if pairing.step === "contacted"}
          <Waiting text={t("phone-contacted")} />
        {:else}
          <p>{routeInstructions(pairing.route, httpsAddress)}</p>
          <PhoneRoutes {pairing} {wanted} {httpsAddress} onchoose={onroute} />
          {#if pairing.route.kind === "address" && desk.view}<InterfaceChoice relay={desk.view.relay} onchange={oninterface} />{/if}
        {/if}
        <Countdown untilMs={pairing.expiresAtMs} lifeMs={LIFE_MS} />
        {#if pairing.link !== null}<div><CopyButton text={pairing.link} label={t("code-copy")} testid="copy-phone-link" small /></div>{/if}
      </div>
    </div>
    <div class="caution" data-testid="phone-network"><Icon name="info" /><p><strong>{caution.title}</strong> {caution.about}</p></div>
    {#if pairing.route.kind !== "server"}<p class="hint" data-testid="phone-https-adds">{t("phone-https-adds")}</p>{/if}
  {/if}
</section>

<style>
  .caution {
    font-size: 0.875rem;
  }

  .digits {
    font-size: clamp(2.25rem, 9vw, 3.5rem);
    font-weight: 650;
    font-variant-numeric: tabular-nums;
    letter-spacing: 0.06em;
    line-height: 1.1;
  }

  /* Where the code was: nothing that a camera could read any more. */
  .used {
    display: grid;
    place-items: center;
    width: min(24rem, 100%);
    aspect-ratio: 1;
    padding: 1.5rem;
    border: 1px dashed var(--edge);
    border-radius: var(--radius);
    background: repeating-conic-gradient(var(--line) 0 25%, transparent 0 50%) center / 2rem 2rem;
    text-align: center;
  }

  .used span {
    padding: 0.5rem 0.875rem;
    border-radius: var(--radius-small);
    background: var(--sheet);
    font-weight: 600;
  }
</style>
