<!-- The proxy that connections go through. Its password is never sent back to the page. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { ProxyView } from "../../bindings/ProxyView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Section from "./Section.svelte";

  interface Props {
    proxy: ProxyView | null;
  }
  const { proxy }: Props = $props();

  const id = $props.id();
  const desk = useDesk();
  let typed = $state("");
  let failure = $state.raw<AppError | null>(null);
  let field: HTMLInputElement | undefined = $state();
  const status = $derived.by(() => {
    if (proxy === null) return t("proxy-none");
    if (proxy.url === null) return t("proxy-of-environment-invalid");
    return t(proxy.isFromEnvironment ? "proxy-of-environment" : "proxy-in-use", { url: proxy.url });
  });

  async function set(url: string | null): Promise<void> {
    failure = await attempt(() => desk.api.setProxy({ url }));
    if (failure === null) typed = "";
    field?.focus();
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    if (typed.trim() !== "") void set(typed);
  }
</script>

<Section title={t("settings-proxy")} {failure} testid="settings-proxy">
  <p role="status" data-testid="proxy-status">{status}</p>
  <form class="stack" onsubmit={submit}>
    <label class="field">
      <span>{t("proxy-label")}</span>
      <input
        class="input"
        dir="ltr"
        autocomplete="off"
        spellcheck="false"
        aria-describedby="{id}-hint"
        bind:this={field}
        bind:value={typed}
        data-testid="proxy-url"
      />
    </label>
    <p class="hint" id="{id}-hint">{t("proxy-about")}</p>
    <div class="row">
      <button type="submit" class="button" disabled={typed.trim() === ""} data-testid="proxy-use">
        {t("proxy-use")}
      </button>
      {#if proxy !== null && !proxy.isFromEnvironment}
        <button type="button" class="button" onclick={() => set(null)} data-testid="proxy-remove">
          {t("proxy-remove")}
        </button>
      {/if}
    </div>
  </form>
</Section>

<style>
  p {
    overflow-wrap: anywhere;
  }
</style>
