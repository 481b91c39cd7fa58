<!-- How far a backup or a restore is, and the way to stop it. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { DataWorkBytes } from "../bindings/DataWorkBytes";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { formatBytes, t } from "../text";

  interface Props {
    label: string;
  }
  const { label }: Props = $props();

  const POLL_MS = 250;

  const desk = useDesk();
  const id = $props.id();
  const work = $derived(desk.view?.dataWork ?? null);
  const total = $derived(work?.total ?? null);
  let button: HTMLButtonElement | undefined = $state();
  let bytes = $state.raw<DataWorkBytes | null>(null);

  // The view counts only messages, and one message can have gigabytes of files.
  $effect(() => {
    const poll = async () => {
      bytes = (await desk.api.dataProgress())?.fileBytes ?? null;
    };
    const timer = setInterval(() => void attempt(poll), POLL_MS);
    return () => clearInterval(timer);
  });

  // What had the focus is hidden meanwhile, and has it again unless something else took it.
  $effect(() => {
    const before = document.activeElement;
    button?.focus();
    return () => {
      void tick().then(() => {
        if (before instanceof HTMLElement && document.activeElement === document.body) before.focus();
      });
    };
  });
</script>

<div class="stack" data-testid="data-progress">
  <p {id} role="status">{label}</p>
  {#if bytes !== null}
    <progress aria-labelledby={id} max={bytes.total} value={bytes.done}></progress>
    <p class="hint" data-testid="data-bytes">{t("transfer-amount", { done: formatBytes(bytes.done), total: formatBytes(bytes.total) })}</p>
  {:else if work !== null && total !== null}
    <progress aria-labelledby={id} max={total} value={work.done}></progress>
    <p class="hint">{t("data-progress", { done: work.done, total })}</p>
  {:else}
    <progress aria-labelledby={id}></progress>
  {/if}
  <div><button bind:this={button} type="button" class="button" onclick={() => attempt(() => desk.api.cancelDataWork())} data-testid="cancel-data-work">{t("cancel")}</button></div>
</div>

<style>
  progress {
    width: 100%;
    height: 0.5rem;
    accent-color: var(--accent);
  }
</style>
