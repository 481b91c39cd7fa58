<!-- Below the groups: the transfers with a code, which go on while another page is open. -->
<script lang="ts">
  import type { CodeFiles, CodeView } from "../../bindings";
  import { codeDetails, stageOf } from "../../by_code/status";
  import { useDesk } from "../../desk";
  import { amountOf, isRunning } from "../../files/status";
  import Icon from "../Icon.svelte";
  import FileName from "../files/FileName.svelte";

  const desk = useDesk();
  const codes = $derived(desk.view?.codes);
  const { given, taken } = $derived(codeDetails(desk.view));

  function show({ gives }: CodeView): void {
    desk.go({ at: "byCode" });
    desk.codeTab = gives ? "send" : "receive";
  }
</script>

{#snippet entry(code: CodeView, files: CodeFiles)}
  {const { item, transfer } = $derived(files)}
  <button type="button" class="bare" onclick={() => show(code)} data-testid="code-transfer">
    <Icon name={code.step === "over" ? "failed" : code.gives ? "send" : "download"} />
    <span class="words">
      <FileName name={item.name} isFolder={item.isFolder} />
      <span class="hint">{isRunning(transfer) ? amountOf(transfer) : stageOf(code, files)}</span>
    </span>
  </button>
{/snippet}

{#if codes?.textGiven && given}{@render entry(codes.textGiven, given)}{/if}
{#if codes?.textTaken && taken}{@render entry(codes.textTaken, taken)}{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    width: 100%;
    padding: 0.5rem 1rem;
    border-top: 1px solid var(--line);
    border-radius: 0;
    outline-offset: -0.1875rem;
  }

  .words {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    font-variant-numeric: tabular-nums;
  }
</style>
