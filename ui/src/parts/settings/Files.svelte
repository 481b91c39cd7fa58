<!-- Up to which size files are downloaded without asking. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { formatBytes, t } from "../../text";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const MIB = 1024 * 1024;
  const LIMITS = [0, 5, 25, 100, 500, 2048].map((count) => count * MIB);
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);

  // The command line can set any other limit.
  const limits = $derived([...new Set([...LIMITS, settings.autoFetchBytes])].sort((one, other) => one - other));

  function limitLabel(bytes: number): string {
    return bytes === 0 ? t("auto-fetch-never") : t("auto-fetch-up-to", { size: formatBytes(bytes) });
  }

  async function setLimit(bytes: string): Promise<void> {
    failure = await attempt(() => desk.api.setAutoFetch({ bytes: Number(bytes) }));
  }
</script>

<Section title={t("files-title")} {failure} testid="settings-files">
  <Choice
    label={t("auto-fetch")}
    hint={t("auto-fetch.about")}
    value={String(settings.autoFetchBytes)}
    options={limits.map((bytes) => ({ value: String(bytes), label: limitLabel(bytes) }))}
    onchange={setLimit}
    testid="auto-fetch"
  />
</Section>
