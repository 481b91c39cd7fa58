<!-- The phones: how each of them stands, what it sees, and the settings for all of them. -->
<script lang="ts">
  import { tick } from "svelte";
  import { useDesk } from "../desk";
  import { phoneSettings } from "../phone_settings";
  import { t } from "../text";
  import Empty from "../parts/Empty.svelte";
  import Icon from "../parts/Icon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import PhoneAddress from "../parts/phones/PhoneAddress.svelte";
  import PhoneCard from "../parts/phones/PhoneCard.svelte";
  import PhoneDoor from "../parts/phones/PhoneDoor.svelte";
  import PhonePages from "../parts/phones/PhonePages.svelte";
  import PhoneSwitch from "../parts/phones/PhoneSwitch.svelte";
  import PushServices from "../parts/phones/PushServices.svelte";

  const desk = useDesk();
  const phones = $derived(desk.view?.phones ?? null);
  const settings = $derived(phoneSettings(desk.view));
  /** A server pairs phones while the relay on this computer is off. */
  const mayHaveServer = $derived(desk.view?.groups.some((group) => !group.relayIsHere && group.relayOwner === null));
  /** After a restore the port has never been open, and pairing opens it. */
  const isDoorOpen = $derived(phones?.door === "open" || (phones?.door === "off" && phones.port === 0));
  let list: HTMLElement | undefined = $state();

  function pair(insteadOf?: string): void {
    desk.go({ at: "pair", group: null, tab: "phone", ...(insteadOf === undefined ? {} : { insteadOf }) });
  }

  /** The focus goes to what took the place of the one that went. */
  async function focusAt(index: number): Promise<void> {
    await tick();
    const cards = list?.querySelectorAll<HTMLElement>('[data-testid="phone"]');
    const next = cards?.[Math.min(index, (cards.length || 1) - 1)]?.querySelector<HTMLElement>("button");
    (next ?? document.getElementById("page-title"))?.focus();
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title" data-testid="phones-page">
  <PageHead title={t("phones-title")} onback={() => desk.back()} />
  {#if phones !== null}
    <PhoneDoor {phones} />
    <!-- Phones whose data can't be opened aren't listed, and are there all the same. -->
    {#if phones.phones.length === 0 && !phones.failure}
      <div class="card">
        <Empty picture="give" title={t("phones-none")} about={t("phones-none-about")} testid="no-phones">
          <button type="button" class="button primary" onclick={() => pair()} data-testid="pair-phone"><Icon name="pair" />{t("phone-pair")}</button>
        </Empty>
      </div>
    {:else}
      <div class="row">
        <button type="button" class={["button", { primary: !phones.failure }]} onclick={() => pair()} disabled={phones.door === "relayOff" && !mayHaveServer} data-testid="pair-phone"><Icon name="pair" />{t("phone-pair")}</button>
        {#if phones.phones.length > 0}
          <button type="button" class="button" onclick={() => desk.go({ at: "phones", showsPage: true })} data-testid="open-on-phone">{t("phone-page")}</button>
          {#if desk.place.at === "phones" && desk.place.showsPage}<PhonePages {phones} onclose={() => desk.go({ at: "phones" })} />{/if}
        {/if}
      </div>
    {/if}
    {#if phones.phones.length > 0}
      <section class="stack" aria-labelledby="phones-list-title">
        <h2 id="phones-list-title" class="visually-hidden">{t("phones-list")}</h2>
        <ul class="stack" bind:this={list} data-testid="phones">
          {#each phones.phones as phone, index (phone.id)}
            <PhoneCard {phone} {isDoorOpen} onpair={() => pair(phone.id)} ongone={() => focusAt(index)} />
          {/each}
        </ul>
      </section>
    {/if}
    {#if phones.port > 0}<PhoneSwitch {phones} />{/if}
    <div class="card small stack">
      <PhoneAddress address={settings.httpsAddress} {phones} />
      {#if phones.phones.length > 0}<PushServices hosts={settings.pushHosts} />{/if}
    </div>
  {/if}
</main>
