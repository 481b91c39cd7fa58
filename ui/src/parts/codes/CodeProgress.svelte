<!-- A code that was typed, while it is being exchanged for what it stands for. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { CodeView } from "../../bindings/CodeView";
  import { clock } from "../../clock.svelte";
  import { patienceSentence, receivingSentence, stepSentence } from "../../codes";
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Waiting from "../Waiting.svelte";

  interface Props {
    code: CodeView;
    /** Whether it stands for a text or files, and not for an invitation. */
    isText?: boolean;
    ongiveup: () => void;
  }
  const { code, isText = false, ongiveup }: Props = $props();

  const desk = useDesk();
  const sentence = $derived(isText ? receivingSentence(code) : stepSentence(code));
  const patience = $derived(patienceSentence(code, clock.nowMs));

  $effect(() => {
    if (sentence !== null) untrack(() => desk.say(sentence));
  });
</script>

<div class="stack" data-testid="code-progress" data-step={code.step}>
  {#if sentence !== null}<Waiting text={sentence} />{/if}
  {#if code.failure}<ErrorText error={code.failure} />{/if}
  {#if patience}<p class="hint" role="status" data-testid="code-patience">{patience}</p>{/if}
  <div><button type="button" class="button" onclick={ongiveup} data-testid="give-up-code">{t("enter-give-up")}</button></div>
</div>
