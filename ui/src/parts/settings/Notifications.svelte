<!-- How much a notification says, and silence for a while. -->
<script lang="ts">
  import { clock } from "../../clock.svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { NotificationPrivacy } from "../../bindings/NotificationPrivacy";
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { formatShort, t } from "../../text";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const HOUR_MS = 3_600_000;
  const MORNING_HOUR = 8;
  const levels: { value: NotificationPrivacy; key: string }[] = [
    { value: "nothing", key: "notify-nothing" },
    { value: "who", key: "notify-who" },
    { value: "whoAndText", key: "notify-text" },
  ];
  const desk = useDesk();
  const name = $props.id();
  let failure = $state.raw<AppError | null>(null);
  const isMuted = $derived(settings.mutedUntilMs !== null && settings.mutedUntilMs > clock.nowMs);

  async function set(notifications: NotificationPrivacy): Promise<void> {
    failure = await attempt(() => desk.api.setSettings({ notifications }));
  }

  async function mute(untilMs: number | null): Promise<void> {
    failure = await attempt(() => desk.api.mute({ untilMs }));
  }

  function tomorrowMorning(): number {
    const day = new Date(clock.nowMs);
    day.setDate(day.getDate() + 1);
    return day.setHours(MORNING_HOUR, 0, 0, 0);
  }
</script>

<Section title={t("settings-notifications")} {failure} testid="settings-notifications">
  <fieldset>
    <legend>{t("notify-label")}</legend>
    {#each levels as { value, key } (value)}
      <label class="check">
        <input type="radio" {name} checked={settings.notifications === value} onchange={() => set(value)} data-testid="notify-{value}" />
        <span>{t(key)}<span class="hint">{t(`${key}.about`)}</span></span>
      </label>
    {/each}
  </fieldset>
  <div class="row">
    {#if isMuted && settings.mutedUntilMs !== null}
      <p role="status">{t("muted-until", { when: formatShort(settings.mutedUntilMs) })}</p>
      <button type="button" class="button small" onclick={() => mute(null)} data-testid="unmute">{t("unmute")}</button>
    {:else}
      <button type="button" class="button small" onclick={() => mute(clock.nowMs + HOUR_MS)} data-testid="mute-hour">{t("mute-hour")}</button>
      <button type="button" class="button small" onclick={() => mute(tomorrowMorning())} data-testid="mute-tomorrow">{t("mute-tomorrow")}</button>
    {/if}
  </div>
</Section>

<style>
  fieldset {
    display: grid;
    gap: 0.625rem;
  }

  legend {
    padding: 0;
    margin-bottom: 0.375rem;
  }

  .hint {
    display: block;
  }
</style>
