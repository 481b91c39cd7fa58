<!-- Up to which size files are downloaded without asking, and the space that the copies take. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { formatBytes, t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import Notice from "../Notice.svelte";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const MIB = 1024 * 1024;
  const LIMITS = [0, 5, 25, 100, 500, 2048].map((count) => count * MIB);
  const desk = useDesk();
  let usedBytes = $state<number | null>(null);
  let freedBytes = $state<number | null>(null);
  let isAsking = $state(false);
  let failure = $state.raw<AppError | null>(null);

  // The command line can set any other limit.
  const limits = $derived([...new Set([...LIMITS, settings.autoFetchBytes])].sort((one, other) => one - other));

  onMount(async () => {
    failure = await attempt(async () => ({ usedBytes } = await desk.api.files.space()));
  });

  function limitLabel(bytes: number): string {
    return bytes === 0 ? t("auto-fetch-never") : t("auto-fetch-up-to", { size: formatBytes(bytes) });
  }

  async function setLimit(bytes: string): Promise<void> {
    failure = await attempt(() => desk.api.files.setAutoFetch(Number(bytes)));
  }

  async function free(): Promise<void> {
    ({ usedBytes, freedBytes } = await desk.api.files.freeSpace());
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
  <div class="row">
    <p data-testid="space-used">{usedBytes === null ? "" : t("space-used", { size: formatBytes(usedBytes) })}</p>
    <button
      type="button"
      class="button"
      disabled={!usedBytes}
      onclick={() => (isAsking = true)}
      data-testid="free-space"
    >
      {t("space-free")}
    </button>
  </div>
  {#if freedBytes !== null}
    <Notice
      text={t("space-freed", { size: formatBytes(freedBytes) })}
      onclose={() => (freedBytes = null)}
      testid="space-freed"
    />
  {/if}
</Section>
{#if isAsking}
  <ConfirmDialog
    title={t("space-free-title")}
    warning={t("space-free-warning")}
    does={[t("space-free-does")]}
    doesNot={[t("space-free-not"), t("space-free-not-running")]}
    confirm={t("space-free-go")}
    run={free}
    onclose={() => (isAsking = false)}
  />
{/if}

<style>
  .row {
    justify-content: space-between;
  }
</style>
