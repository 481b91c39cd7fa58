<!-- One phone: its name, when it was heard of, what is wrong, what it sees, its notifications. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { PhoneView } from "../../bindings/PhoneView";
  import { clock } from "../../clock.svelte";
  import { useDesk } from "../../desk";
  import { nameProblem } from "../../name_problem";
  import { notificationsOf, notificationsSummary, phoneSettings } from "../../phone_settings";
  import { contactSentence, passedOverWords, phoneName, phoneTroubles, wantsPairing } from "../../phones";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Avatar from "../Avatar.svelte";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import NameField from "../NameField.svelte";
  import PhoneNotifications from "./PhoneNotifications.svelte";
  import PhoneSharing from "./PhoneSharing.svelte";
  import PhoneTrouble from "./PhoneTrouble.svelte";

  interface Props {
    phone: PhoneView;
    isDoorOpen: boolean;
    onpair: () => void;
    ongone: () => void;
  }
  const { phone, isDoorOpen, onpair, ongone }: Props = $props();

  const id = $props.id();
  const desk = useDesk();
  const name = $derived(phoneName(phone));
  const troubles = $derived(phoneTroubles(phone, isDoorOpen));
  const passedOver = $derived(passedOverWords(phone));
  const notifications = $derived(notificationsOf(phoneSettings(desk.view), phone.id));
  const hasEnded = $derived(phone.state === "unpairedThere" || phone.state === "broken");
  let typed = $state<string | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let isAsking = $state(false);
  let field: HTMLInputElement | undefined = $state();
  let opener: HTMLButtonElement | undefined = $state();

  async function edit(): Promise<void> {
    typed = phone.name;
    await tick();
    field?.select();
  }

  async function end(): Promise<void> {
    typed = null;
    failure = null;
    await tick();
    opener?.focus();
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const wanted = typed?.trim() ?? "";
    failure = await attempt(() => desk.api.renamePhone({ phone: phone.id, name: wanted }));
    if (failure === null) await end();
  }

  function handleKey(event: KeyboardEvent): void {
    if (event.key !== "Escape") return;
    event.preventDefault();
    void end();
  }

  /** What came since stays told. */
  async function noteSeen(): Promise<void> {
    failure = await attempt(() => desk.api.notePassedOver({ phone: phone.id, count: phone.passedOver }));
    opener?.focus();
  }

  async function remove(): Promise<void> {
    await desk.api.unpairPhone({ phone: phone.id });
    desk.say(t("phone-unpaired-spoken", { name }));
    ongone();
  }

  async function dismiss(): Promise<void> {
    failure = await attempt(remove);
  }
</script>

<li class="card stack" aria-labelledby="{id}-name" data-testid="phone" data-phone={phone.id} data-state={phone.state}>
  <div class="who">
    <Avatar id={phone.id} {name} shape="member" />
    <div class="words">
      <h3 id="{id}-name"><bdi>{name}</bdi></h3>
      <p class="hint">
        {contactSentence(phone, clock.nowMs)}{#if phone.waiting > 0 && !hasEnded}&nbsp;· {t("phone-waiting", { count: phone.waiting })}{/if}
      </p>
      {#if phone.server !== null}<p class="hint" data-testid="phone-server">{t("phone-through-server", { host: phone.server })}</p>{/if}
    </div>
    {#if !hasEnded && typed === null}
      <button type="button" class="icon-button" bind:this={opener} aria-label={t("phone-rename", { name })} title={t("phone-rename", { name })} onclick={edit} data-testid="rename-phone"><Icon name="pen" /></button>
    {/if}
  </div>
  {#if typed !== null}
    <form class="stack" onsubmit={save}>
      <NameField bind:value={typed} bind:field label={t("phone-name")} hint={t("phone-name-hint")} onkeydown={handleKey} testid="phone-name" />
      <div class="row">
        <button type="submit" class="button primary" disabled={nameProblem(typed) !== null} data-testid="save-phone-name">{t("save")}</button>
        <button type="button" class="button" onclick={end}>{t("cancel")}</button>
      </div>
    </form>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
  {#each troubles as trouble (trouble.what)}<PhoneTrouble words={trouble} />{/each}
  {#if passedOver}<PhoneTrouble words={passedOver} onseen={noteSeen} />{/if}
  {#if !hasEnded}
    <details>
      <summary>{t("phone-sees", { count: phone.sharing.groups.length })}</summary>
      <PhoneSharing title={t("phone-sees-title", { name })} sharing={phone.sharing} onchange={(sharing) => desk.api.setPhoneSharing({ phone: phone.id, sharing })} />
    </details>
    <details>
      <summary class={{ failing: notifications.trouble !== null }} data-testid="phone-notify">{notificationsSummary(notifications)}</summary>
      <PhoneNotifications {notifications} hasHttps={phone.server !== null} />
    </details>
  {/if}
  <div class="row">
    <!-- Always offered, because the computer can't know that a browser has lost its data. -->
    <button type="button" class={["button small", { primary: wantsPairing(phone, isDoorOpen) }]} disabled={!isDoorOpen && phone.server === null} onclick={onpair} data-testid="pair-phone-again"><Icon name="pair" />{t("phone-pair-again")}</button>
    {#if hasEnded}
      <button type="button" class="button small" onclick={dismiss} data-testid="dismiss-phone">{t("phone-dismiss")}</button>
    {:else}
      <button type="button" class="button small danger" onclick={() => (isAsking = true)} data-testid="unpair-phone">{t("phone-unpair")}</button>
    {/if}
  </div>
  {#if isAsking}
    <ConfirmDialog
      title={t("phone-unpair-title", { name })}
      does={[t("phone-unpair-does-key"), t("phone-unpair-does-page"), t("phone-unpair-does-waiting")]}
      doesNot={[t("phone-unpair-not-messages"), t("phone-unpair-not-seen")]}
      confirm={t("phone-unpair")}
      run={remove}
      onclose={() => (isAsking = false)}
    />
  {/if}
</li>

<style>
  .who {
    display: flex;
    align-items: center;
    gap: 0.75rem;
  }

  .words {
    flex: 1;
    min-width: 0;
  }

  h3 {
    overflow-wrap: anywhere;
  }

  summary {
    font-weight: 550;
  }

  .failing {
    color: var(--bad);
  }

  details:not([open]) + details {
    margin-top: -0.75rem;
  }

  details[open] > summary {
    margin-bottom: 0.75rem;
  }
</style>
