<!-- What can be chosen about the app itself. Each choice counts at once. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { t } from "../text";
  import PageHead from "../parts/PageHead.svelte";
  import Clipboard from "../parts/settings/Clipboard.svelte";
  import Data from "../parts/settings/Data.svelte";
  import Files from "../parts/settings/Files.svelte";
  import Keys from "../parts/settings/Keys.svelte";
  import Notifications from "../parts/settings/Notifications.svelte";
  import ProxySettings from "../parts/settings/Proxy.svelte";
  import Startup from "../parts/settings/Startup.svelte";
  import Storage from "../parts/settings/Storage.svelte";
  import ThisDevice from "../parts/settings/ThisDevice.svelte";

  const desk = useDesk();
  const settings = $derived(desk.view?.settings ?? null);
</script>

<main class="sheet-page stack" aria-labelledby="page-title" data-testid="settings-page">
  <div class="head">
    <PageHead title={t("settings-title")} onback={() => desk.back()} />
    <button type="button" class="button" onclick={() => desk.quit()} data-testid="quit">{t("shortcut-quit")}</button>
  </div>
  {#if settings !== null}
    <ThisDevice {settings} />
    <Notifications {settings} />
    <Startup {settings} />
    <Files {settings} />
    <Storage />
    <Clipboard />
    <ProxySettings proxy={settings.proxy} />
    <Keys {settings} />
    <Data {settings} />
  {/if}
</main>

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 0.5rem;
  }
</style>
