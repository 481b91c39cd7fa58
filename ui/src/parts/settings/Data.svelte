<!-- Where the data is, a backup of it, and what helps somebody who is asked for help. -->
<script lang="ts">
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import BackUp from "../BackUp.svelte";
  import CheckProfile from "../CheckProfile.svelte";
  import DataDirectory from "../DataDirectory.svelte";
  import Export from "../Export.svelte";
  import Notice from "../Notice.svelte";
  import RestoreBackup from "../RestoreBackup.svelte";
  import SupportBundle from "../SupportBundle.svelte";
  import Versions from "../Versions.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const desk = useDesk();
  let asking = $state<"backup" | "restore" | "export" | "check" | "bundle" | null>(null);
  let done = $state<string | null>(null);

  function handleRestored(what: string): void {
    asking = null;
    done = what;
  }
</script>

<Section title={t("settings-data")} testid="settings-data">
  <DataDirectory path={settings.dataDirectory} />
  {#if settings.profile !== ""}<p class="hint">{t("data-profile", { profile: settings.profile })}</p>{/if}
  <p class="hint">{t("backup-about")}</p>
  <div class="row">
    <button type="button" class="button" onclick={() => (asking = "backup")} data-testid="backup">{t("backup-make")}</button>
    <button type="button" class="button" onclick={() => (asking = "restore")} data-testid="restore">{t("restore")}</button>
    <button type="button" class="button" onclick={() => (asking = "export")} data-testid="export">{t("export")}</button>
    <button type="button" class="button" onclick={() => (asking = "check")} data-testid="check">{t("check")}</button>
  </div>
  {#if done}<Notice text={done} onclose={() => (done = null)} testid="data-done" />{/if}
</Section>
<Section title={t("settings-help")} testid="settings-help">
  <Versions />
  <div class="row">
    <button type="button" class="button" onclick={() => (asking = "bundle")} data-testid="support-bundle">{t("bundle-title")}</button>
    <button type="button" class="button" onclick={() => (desk.isSheetShown = true)} data-testid="shortcuts">{t("shortcuts-title")}</button>
    <button type="button" class="button" onclick={() => desk.go({ at: "about" })} data-testid="about">{t("about-title")}</button>
  </div>
</Section>
{#if asking === "backup"}
  <BackUp onclose={() => (asking = null)} onexport={() => (asking = "export")} />
{:else if asking === "restore"}
  <RestoreBackup onclose={() => (asking = null)} onrestored={handleRestored} />
{:else if asking === "export"}
  <Export onclose={() => (asking = null)} />
{:else if asking === "check"}
  <CheckProfile onclose={() => (asking = null)} />
{:else if asking === "bundle"}
  <SupportBundle onclose={() => (asking = null)} />
{/if}
