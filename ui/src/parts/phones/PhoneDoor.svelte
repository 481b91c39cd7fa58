<!-- Whether phones can come in, and the way out where they can't. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { PhonesView } from "../../bindings/PhonesView";
  import { useDesk } from "../../desk";
  import { phonesAt, phoneSettings } from "../../phone_settings";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    phones: PhonesView;
    /** Called when the port has opened after a failure. */
    onfixed?: () => Promise<void>;
  }
  const { phones, onfixed }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let asking: "port" | "anew" | null = $state(null);
  const relay = $derived(desk.view?.relay.state ?? "off");
  const { httpsAddress } = $derived(phoneSettings(desk.view));
  const isUsed = $derived(phones.phones.some((phone) => phone.server === null) || phonesAt(httpsAddress, phones.phones).length > 0);
  /** A relay that nothing uses is started with the first pairing. */
  const needsRelay = $derived(relay === "failed" || (relay === "off" && (onfixed !== undefined || isUsed)));

  async function run(work: () => Promise<unknown>): Promise<void> {
    busy = true;
    failure = await attempt(work);
    busy = false;
  }

  async function fix(work: () => Promise<void>): Promise<void> {
    const done = onfixed;
    await work();
    await done?.();
  }
</script>

{#if failure && failure.code !== phones.failure?.code}<ErrorText error={failure} />{/if}
{#if needsRelay}
  <div class="caution" data-testid="phones-need-relay">
    <Icon name="relay" />
    <p>{t(relay === "failed" ? "phones-relay-failed" : "phones-relay-off")}</p>
    <button type="button" class="button small" disabled={busy} onclick={() => run(() => desk.api.setRelayRunning({ on: true }))} data-testid="phones-start-relay">{t("phones-start-relay")}</button>
  </div>
{:else if phones.failure}
  <ErrorText error={phones.failure} announce={false} />
  <div class="row">
    <button type="button" class="button" disabled={busy} onclick={() => run(() => fix(() => desk.api.retryPhonePort()))} data-testid="phones-try-again">{t("try-again")}</button>
    {#if phones.failure.code === "phone-port-in-use"}
      <button type="button" class="button" disabled={busy} onclick={() => (asking = "port")} data-testid="phones-new-port">{t("phones-new-port")}</button>
    {:else if phones.failure.code === "phones-lost"}
      <button type="button" class="button" disabled={busy} onclick={() => (asking = "anew")} data-testid="phones-anew">{t("phones-anew")}</button>
    {/if}
  </div>
{:else if phones.on && phones.host === null && relay === "on"}
  <div class="caution" role="status" data-testid="phones-no-network"><Icon name="failed" /><p>{t("phones-no-network")}</p></div>
{/if}
{#if asking === "port"}
  <ConfirmDialog
    title={t("phones-new-port-title")}
    does={[t("phones-new-port-does-move"), t(httpsAddress === null ? "phones-new-port-does-pair" : "phones-new-port-does-forward")]}
    doesNot={[t("phones-new-port-not-groups")]}
    confirm={t("phones-new-port")}
    run={() => fix(() => desk.api.choosePhonePort())}
    onclose={() => (asking = null)}
  />
{:else if asking === "anew"}
  <ConfirmDialog
    title={t("phones-anew-title")}
    does={[t("phones-anew-does-pair"), t("phones-anew-does-drop")]}
    doesNot={[t("phones-anew-not-groups")]}
    confirm={t("phones-anew")}
    run={() => fix(() => desk.api.startPhonesAnew())}
    onclose={() => (asking = null)}
  />
{/if}
