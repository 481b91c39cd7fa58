<!-- The phones: pair one by its camera, see how the others stand, and take them away. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { closedAbout, closedSentence } from "../phones";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Empty from "../parts/Empty.svelte";
  import ErrorText from "../parts/ErrorText.svelte";
  import Icon from "../parts/Icon.svelte";
  import Notice from "../parts/Notice.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import PhoneCard from "../parts/phones/PhoneCard.svelte";
  import PhoneDoor from "../parts/phones/PhoneDoor.svelte";
  import PhonePairing from "../parts/phones/PhonePairing.svelte";
  import PhoneSwitch from "../parts/phones/PhoneSwitch.svelte";

  const desk = useDesk();
  const phones = $derived(desk.view?.phones ?? null);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  /** Whether a pairing was seen here: only then can one have ended. */
  let wasPairing = $state(false);
  let isEndHidden = $state(false);
  let list: HTMLElement | undefined = $state();

  // What a screen reader is told of a pairing that ends by itself.
  $effect(() => {
    if (phones?.pairing) {
      wasPairing = true;
      isEndHidden = false;
    }
  });

  async function pair(insteadOf: string | null = null): Promise<void> {
    busy = true;
    failure = await attempt(() => desk.api.startPhonePairing(insteadOf));
    busy = false;
  }

  /** The focus goes to what took the place of the one that went. */
  async function focusAt(index: number): Promise<void> {
    await tick();
    const cards = list?.querySelectorAll<HTMLElement>('[data-testid="phone"]');
    const next = cards?.[Math.min(index, (cards.length || 1) - 1)]?.querySelector<HTMLElement>("button");
    (next ?? document.getElementById("page-title"))?.focus();
  }
</script>

<main class="sheet-page wide stack" aria-labelledby="page-title" data-testid="phones-page">
  <PageHead title={t("phones-title")} onback={() => desk.back()} />
  {#if phones !== null}
    {#if failure}<ErrorText error={failure} onclose={() => (failure = null)} />{/if}
    <PhoneDoor {phones} />
    {#if phones.pairing}
      <PhonePairing pairing={phones.pairing} />
    {:else}
      {#if wasPairing && phones.pairingClosed && !isEndHidden}
        {#if phones.pairingClosed === "paired"}
          <Notice text={closedSentence("paired")} onclose={() => (isEndHidden = true)} testid="phone-paired" />
        {:else}
          <div class="card small stack" role="status" data-testid="pairing-ended" data-end={phones.pairingClosed}>
            <h2>{closedSentence(phones.pairingClosed)}</h2>
            <p class="hint">{closedAbout(phones.pairingClosed)}</p>
          </div>
        {/if}
      {/if}
      <!-- Phones whose data can't be opened aren't listed, and are there all the same. -->
      {#if phones.phones.length === 0 && !phones.failure}
        <div class="card">
          <Empty picture="give" title={t("phones-none")} about={t("phones-none-about")} testid="no-phones">
            <button type="button" class="button primary" onclick={() => pair()} disabled={busy || phones.door === "relayOff"} data-testid="pair-phone"><Icon name="pair" />{t("phone-pair")}</button>
          </Empty>
        </div>
      {:else}
        <div><button type="button" class="button" class:primary={!phones.failure} onclick={() => pair()} disabled={busy || phones.door === "relayOff"} data-testid="pair-phone"><Icon name="pair" />{t("phone-pair")}</button></div>
      {/if}
    {/if}
    {#if phones.phones.length > 0}
      <section class="stack" aria-labelledby="phones-list-title">
        <h2 id="phones-list-title" class="visually-hidden">{t("phones-list")}</h2>
        <ul class="stack" bind:this={list} data-testid="phones">
          {#each phones.phones as phone, index (phone.id)}
            <PhoneCard {phone} isDoorOpen={phones.door === "open"} isPairing={phones.pairing !== null} onpair={() => pair(phone.id)} ongone={() => focusAt(index)} />
          {/each}
        </ul>
      </section>
    {/if}
    {#if phones.port > 0 && !phones.pairing}<PhoneSwitch {phones} />{/if}
  {/if}
</main>
