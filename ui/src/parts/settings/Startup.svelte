<!-- How the app starts, how it looks and in which language it speaks. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { SetSettings } from "../../bindings/SetSettings";
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Switch from "../Switch.svelte";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);

  async function set(change: SetSettings): Promise<void> {
    failure = await attempt(() => desk.api.setSettings(change));
  }
</script>

<Section title={t("settings-start")} {failure} testid="settings-start">
  <Switch on={settings.startAtLogin} label={t("start-at-login")} onchange={(startAtLogin) => set({ startAtLogin })} testid="start-at-login" />
  <Switch on={settings.startHidden} label={t("start-hidden")} onchange={(startHidden) => set({ startHidden })} testid="start-hidden"
    hint={settings.trayPresent ? t("start-hidden-tray") : t("start-hidden-no-tray")} />
  <Switch on={settings.startRelayWithApp} label={t("start-relay")} onchange={(startRelayWithApp) => set({ startRelayWithApp })} testid="start-relay" />
</Section>
<Section title={t("settings-look")} testid="settings-look">
  <Choice
    label={t("theme-label")}
    value={settings.theme}
    options={[{ value: "system", label: t("as-system") }, { value: "light", label: t("theme-light") }, { value: "dark", label: t("theme-dark") }]}
    onchange={(theme) => set({ theme })}
    testid="theme"
  />
  <Choice
    label={t("zoom-label")}
    value={String(settings.zoomPercent)}
    options={settings.zoomSteps.map((percent) => ({ value: String(percent), label: t("zoom-percent", { percent }) }))}
    onchange={(percent) => set({ zoomPercent: Number(percent) })}
    testid="zoom"
  />
  <Choice
    label={t("language-label")}
    value={settings.language}
    options={[{ value: "system", label: t("as-system") }, { value: "en", label: "English" }, { value: "de", label: "Deutsch" }]}
    onchange={(language) => set({ language })}
    testid="language"
  />
</Section>
