<!-- The sending side: the form, then the code, then how far the files or the text are. -->
<script lang="ts">
  import type { CodeView } from "../../bindings";
  import { catchFocus } from "../../by_code/focus";
  import { codeDetails, hasEnded } from "../../by_code/status";
  import { clock } from "../../clock.svelte";
  import { patienceSentence, stepSentence } from "../../codes";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Waiting from "../Waiting.svelte";
  import CodeFileCard from "./CodeFileCard.svelte";
  import SendForm from "./SendForm.svelte";
  import ShareCode from "./ShareCode.svelte";

  const desk = useDesk();
  const code = $derived(desk.view?.codes.textGiven ?? null);
  const files = $derived(codeDetails(desk.view).given);
  const sentence = $derived(code === null || files !== null ? null : stepSentence(code));

  $effect(() => {
    if (sentence !== null) desk.say(sentence);
  });

  async function end(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.cancelText());
  }
</script>

{#snippet endButton(shown: CodeView)}
  <div>
    <button type="button" class={["button", { primary: hasEnded(shown) }]} onclick={end} data-testid="text-end">
      {shown.step === "done" ? t("by-code-send-more") : hasEnded(shown) ? t("try-again") : t("spoken-take-back")}
    </button>
  </div>
{/snippet}

{#if code === null}
  <SendForm />
{:else if files !== null}
  <CodeFileCard {code} {files} oncancel={end}>
    {#if code.step === "waiting"}<ShareCode {code} />{/if}
    {#if hasEnded(code)}{@render endButton(code)}{:else}<p class="hint">{t("by-code-keep-open")}</p>{/if}
  </CodeFileCard>
{:else}
  {const waitHint = $derived(patienceSentence(code, clock.nowMs))}
  <section class="card stack" tabindex="-1" data-testid="text-code" data-step={code.step} {@attach catchFocus}>
    {#if code.failure}<ErrorText error={code.failure} />{/if}
    {#if code.step === "waiting"}<ShareCode {code} />{/if}
    {#if code.step === "done"}
      <p class="done" role="status"><Icon name="check" />{sentence}</p>
    {:else if sentence !== null && !code.failure}
      <Waiting text={sentence} />
    {/if}
    {#if waitHint}<p class="hint" role="status">{waitHint}</p>{/if}
    {@render endButton(code)}
  </section>
{/if}

<style>
  .done {
    display: flex;
    gap: 0.5rem;
    color: var(--good);
    font-weight: 550;
  }
</style>
