<!-- The HTTPS address at which a front end serves this computer's phone port. -->
<script lang="ts">
  import type { PhonesView } from "../../bindings/PhonesView";
  import { useDesk } from "../../desk";
  import { phonesAt } from "../../phone_settings";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import SettingForm from "./SettingForm.svelte";

  interface Props {
    address: string | null;
    phones: PhonesView;
  }
  const { address, phones }: Props = $props();

  const desk = useDesk();
  const affected = $derived(phonesAt(address, phones.phones).length);
  let isAsking = $state(false);
  let wanted = $state<string | null>(null);

  async function save(url: string | null): Promise<void> {
    wanted = url === "" ? null : url;
    if (affected > 0) isAsking = true;
    else await desk.api.setPhoneAddress({ url: wanted });
  }
</script>

<SettingForm
  label={t("phones-https")}
  hint={phones.port > 0 ? t("phones-https-about", { port: `${phones.port}` }) : t("phones-https-about-no-port")}
  placeholder="https://…"
  saved={address ?? ""}
  reset={address && t("phones-setting-remove")}
  onsave={save}
  isPending={isAsking}
  testid="phones-https"
/>
{#if isAsking}
  <ConfirmDialog
    title={t(wanted === null ? "phones-https-remove-title" : "phones-https-change-title")}
    does={[t("phones-https-does-pair", { count: affected })]}
    doesNot={[t("phones-anew-not-groups")]}
    confirm={t(wanted === null ? "phones-setting-remove" : "phones-https-change")}
    run={() => desk.api.setPhoneAddress({ url: wanted })}
    onclose={() => (isAsking = false)}
  />
{/if}
