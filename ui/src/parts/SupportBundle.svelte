<!-- What would be given to somebody who helps: shown whole before it is saved. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import Dialog from "./Dialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Waiting from "./Waiting.svelte";

  interface Props {
    onclose: () => void;
  }
  const { onclose }: Props = $props();

  const desk = useDesk();
  let text = $state<string | null>(null);
  let isSaved = $state(false);
  let failure = $state.raw<AppError | null>(null);

  onMount(async () => {
    failure = await attempt(async () => {
      text = (await desk.api.supportBundle()).text;
    });
  });

  async function save(): Promise<void> {
    failure = await attempt(async () => {
      isSaved = (await desk.api.saveSupportBundle()).saved;
    });
    if (isSaved) desk.say(t("bundle-saved"));
  }
</script>

<Dialog title={t("bundle-title")} {onclose} isWide testid="bundle-dialog">
  <p>{t("bundle-about")}</p>
  {#if failure}<ErrorText error={failure} />{/if}
  {#if text !== null}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="mono" tabindex="0" role="region" aria-label={t("bundle-title")} data-testid="bundle-text">{text}</pre>
    <div class="actions">
      <CopyButton {text} label={t("copy")} />
      <button type="button" class="button primary" onclick={save} data-testid="bundle-save">{isSaved ? t("bundle-saved") : t("bundle-save")}</button>
    </div>
  {:else if failure === null}
    <Waiting text={t("bundle-making")} />
  {/if}
</Dialog>

<style>
  pre {
    max-height: 50vh;
    margin: 0;
    padding: 0.75rem;
    position: relative;
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
    background: var(--paper);
    white-space: pre-wrap;
  }
</style>
