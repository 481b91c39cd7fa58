<!-- What other devices learn about this one: its name, and its receipts. -->
<script lang="ts">
  import type { AppError, ReceiptChoice, SettingsView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import DeviceName from "../DeviceName.svelte";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const receiptKeys: Record<ReceiptChoice, string> = {
    off: "receipts-off",
    delivery: "receipts-delivery",
    read: "receipts-read",
  };
  const options = (["off", "delivery", "read"] as const).map((value) => ({ value, label: t(receiptKeys[value]) }));
  const desk = useDesk();
  const hint = $derived([t(`${receiptKeys[settings.receipts]}.about`), t("receipts-online")].join(" "));
  let failure = $state.raw<AppError | null>(null);

  async function set(receipts: ReceiptChoice): Promise<void> {
    failure = await attempt(() => desk.api.setReceipts({ receipts }));
  }
</script>

<Section title={t("this-device")} {failure} testid="settings-device">
  <DeviceName />
  <Choice label={t("receipts-label")} value={settings.receipts} {options} onchange={set} {hint} testid="receipts" />
</Section>
