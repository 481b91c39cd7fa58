<!-- A text for whoever gets the code. What was typed stays with the desk until it is handed
     over: neither a look at the other tab nor one at a conversation loses it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import { clock } from "../../clock.svelte";
  import { patienceSentence, stepSentence } from "../../codes";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Waiting from "../Waiting.svelte";
  import CodeRelay from "../codes/CodeRelay.svelte";
  import SpokenCode from "../codes/SpokenCode.svelte";

  /** More than a relay accepts in one wormhole message. */
  const TEXT_BYTES_MAX = 512 * 1024;
  const desk = useDesk();
  let relay = $state("");
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  const code = $derived(desk.view?.codes.textGiven ?? null);
  const isHere = $derived(desk.view?.relay.state === "on");
  const sentence = $derived(code === null ? null : stepSentence(code));
  const patience = $derived(code === null ? null : patienceSentence(code, clock.nowMs));
  const isEnded = $derived(code?.step === "done" || code?.step === "over");

  $effect(() => {
    if (sentence !== null) untrack(() => desk.say(sentence));
  });

  $effect(() => {
    if (code?.step === "done") desk.textToHand = "";
  });

  async function start(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const text = desk.textToHand;
    if (text === "" || busy) return;
    busy = true;
    failure = await attempt(() => desk.api.sendText(text, relay.trim() === "" ? null : relay.trim()));
    busy = false;
  }

  async function end(): Promise<void> {
    failure = await attempt(() => desk.api.cancelText());
  }
</script>

{#if code === null}
  <form class="stack" onsubmit={start}>
    <label class="field">
      <span>{t("texts-text")}</span>
      <textarea class="input" rows="6" bind:value={desk.textToHand} data-max-bytes={TEXT_BYTES_MAX} data-testid="text-to-send"></textarea>
    </label>
    <CodeRelay bind:relay here={isHere ? t("texts-relay-here") : null} />
    {#if failure}<ErrorText error={failure} />{/if}
    <div><button type="submit" class="button primary" disabled={busy || desk.textToHand === "" || (!isHere && relay.trim() === "")} data-testid="text-get-code">{t("texts-get-code")}</button></div>
  </form>
{:else}
  <section class="card stack" data-testid="text-code" data-step={code.step}>
    {#if code.failure}<ErrorText error={code.failure} />{/if}
    {#if code.code !== null && code.step === "waiting"}
      <SpokenCode {code} instruction={t("spoken-type")} />
      <p class="hint tell">{t("texts-tell")} <span class="mono" translate="no" data-testid="text-server">{code.server}</span></p>
    {/if}
    {#if code.step === "done"}
      <p class="done" role="status"><Icon name="check" />{sentence}</p>
    {:else if sentence !== null && !code.failure}
      <Waiting text={sentence} />
    {/if}
    {#if patience}<p class="hint" role="status">{patience}</p>{/if}
    {#if failure}<ErrorText error={failure} />{/if}
    <div><button type="button" class="button" class:primary={isEnded} onclick={end} data-testid="text-end">{code.step === "done" ? t("texts-again") : isEnded ? t("try-again") : t("spoken-take-back")}</button></div>
  </section>
{/if}

<style>
  .tell {
    overflow-wrap: anywhere;
  }

  .done {
    display: flex;
    gap: 0.5rem;
    color: var(--good);
    font-weight: 550;
  }
</style>
