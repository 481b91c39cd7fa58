<!-- Where the keys are, how to move them, and when the app locks. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { AutoLock } from "../../bindings/AutoLock";
  import type { KeyStoreChoice } from "../../bindings/KeyStoreChoice";
  import type { SetSettings } from "../../bindings/SetSettings";
  import type { SettingsView } from "../../bindings/SettingsView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";
  import PassphraseForm from "../PassphraseForm.svelte";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  interface Props {
    settings: SettingsView;
  }
  const { settings }: Props = $props();

  const keys: Record<KeyStoreChoice, string> = { file: "keys-in-file", keychain: "keys-in-keychain", passphrase: "keys-in-passphrase" };
  const minutes = [5, 15, 60] as const;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let asking = $state<"choose" | "change" | "remove" | null>(null);
  const isPassphrase = $derived(settings.keyStore === "passphrase");
  // A choice from another system stays, and is none here.
  const withSystem = $derived<{ value: string; label: string }[]>(settings.tellsScreenLock ? [{ value: "withSystem", label: t("lock-with-system") }] : []);
  const lockChosen = $derived(settings.autoLock === "withSystem" && !settings.tellsScreenLock ? "never" : settings.autoLock);
  const lockValue = $derived(lockChosen === "afterMinutes" ? `${settings.autoLockMinutes}` : lockChosen);
  const lockMinutes = $derived([...new Set([...minutes, ...(settings.autoLock === "afterMinutes" ? [settings.autoLockMinutes] : [])])].sort((one, other) => one - other));

  async function set(change: SetSettings): Promise<void> {
    failure = await attempt(() => desk.api.setSettings(change));
  }

  function setLock(value: string): Promise<void> {
    const count = Number(value);
    return set(Number.isInteger(count) && count > 0 ? { autoLock: "afterMinutes", autoLockMinutes: count } : { autoLock: value as AutoLock });
  }

  async function change(passphrase: string, current: string): Promise<void> {
    await desk.api.changePassphrase({ current, passphrase });
    end(t("passphrase-changed"));
  }

  async function remove(passphrase: string): Promise<void> {
    await desk.api.removePassphrase({ passphrase });
    end(t("passphrase-removed"));
  }

  function end(spoken: string): void {
    asking = null;
    desk.say(spoken);
  }
</script>

<Section title={t("settings-keys")} {failure} testid="settings-keys">
  <p>{t(keys[settings.keyStore])}</p>
  <div class="row">
    {#if isPassphrase}
      <button type="button" class="button" onclick={() => (asking = "change")} data-testid="change-passphrase">{t("passphrase-change")}</button>
      <button type="button" class="button" onclick={() => (asking = "remove")} data-testid="remove-passphrase">{t("passphrase-remove")}</button>
    {:else if settings.keyStore === "keychain"}
      <button type="button" class="button" onclick={() => (asking = "choose")} data-testid="choose-passphrase">{t("keychain-use-passphrase")}</button>
    {/if}
  </div>
  {#if settings.keyStore !== "file"}
    <Choice
      label={t("lock-label")}
      value={lockValue}
      options={[
        { value: "never", label: t("lock-never") },
        ...withSystem,
        ...lockMinutes.map((count) => ({ value: `${count}`, label: t("lock-after", { count }) })),
      ]}
      hint={isPassphrase ? t("lock-about") : t("lock-about-keychain")}
      onchange={setLock}
      testid="auto-lock"
    />
    <div><button type="button" class="button" onclick={() => desk.lock()} data-testid="lock-now">{t("lock-now")}</button></div>
  {/if}
</Section>
{#if asking === "remove"}
  <Dialog title={t("passphrase-remove")} onclose={() => (asking = null)}>
    <p>{t("passphrase-remove-about")}</p>
    <PassphraseForm action={t("passphrase-remove")} onsubmit={remove} />
  </Dialog>
{:else if asking !== null}
  <Dialog title={asking === "change" ? t("passphrase-change") : t("passphrase-choose-title")} onclose={() => (asking = null)}>
    <p>{t("passphrase-choose-about")}</p>
    <PassphraseForm isNew asksCurrent={asking === "change"} action={t("passphrase-choose")} onsubmit={change} />
  </Dialog>
{/if}
