<!-- The file card of a transfer with a code, in either direction. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import type { CodeFiles, CodeView } from "../../bindings";
  import { catchFocus } from "../../by_code/focus";
  import { hasEnded, routeOf, sizeOf, stageOf } from "../../by_code/status";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import ChangeList from "../files/ChangeList.svelte";
  import FileHead from "../files/FileHead.svelte";

  interface Props {
    code: CodeView;
    files: CodeFiles;
    oncancel: () => void;
    children: Snippet;
  }
  const { code, files, oncancel, children }: Props = $props();

  const desk = useDesk();
  let card: HTMLElement | undefined = $state();
  const { item, transfer, changes } = $derived(files);
  const { step, failure } = $derived(code);
  const name = $derived(cleanName(item.name, Infinity));
  const size = $derived(sizeOf(files));
  const stage = $derived(stageOf(code, files));
  const route = $derived(routeOf(files));

  // The card takes the focus instead of a button, so that a second Enter accepts nothing.
  $effect(() => {
    if (step !== "waiting") desk.say(stage);
    catchFocus(card);
  });
</script>

<section
  class="card small stack"
  bind:this={card}
  tabindex="-1"
  aria-label={t(item.isFolder ? "spoken-folder" : "spoken-file", { name, size, count: 1 })}
  data-testid="code-files"
  data-step={step}
>
  <FileHead {name} {item} {size} {transfer}>
    {#if !hasEnded(code) && step !== "arrived"}
      <button type="button" class="button small" onclick={oncancel} data-testid="file-cancel">{t("cancel")}</button>
    {/if}
  </FileHead>
  {#if failure}
    <ErrorText error={failure} />
  {:else if step !== "waiting"}
    <p class={["row", { done: step === "done" }]} title={transfer.saved[0]} data-testid="file-state">
      {#if step === "done"}<Icon name="check" />{/if}
      <span class="label">{stage}</span>
      {#if route !== null}<span class="hint">{route}</span>{/if}
    </p>
  {/if}
  <ChangeList {changes} />
  {@render children()}
</section>

<style>
  p {
    row-gap: 0;
    font-variant-numeric: tabular-nums;
  }

  .done {
    flex-wrap: nowrap;
    color: var(--good);
  }
</style>
