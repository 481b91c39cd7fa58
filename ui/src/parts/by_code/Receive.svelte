<!-- The text that a code stands for. It is told that it has arrived once it is shown. What has
     arrived stays with the desk, as what is typed on the other tab does. -->
<script lang="ts">
  import { onDestroy, tick } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { CodeReading } from "../../bindings/CodeReading";
  import { unlessCancelled, withWord } from "../../codes";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import ErrorText from "../ErrorText.svelte";
  import CodeProgress from "../codes/CodeProgress.svelte";
  import CodeRelay from "../codes/CodeRelay.svelte";
  import CodeWords from "../codes/CodeWords.svelte";

  const desk = useDesk();
  const { reception } = desk;
  let typed = $state("");
  let relay = $state("");
  let reading = $state.raw<CodeReading | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let field: HTMLInputElement | undefined = $state();
  let words: CodeWords | undefined = $state();
  let heading: HTMLElement | undefined = $state();
  let turns = 0;
  const going = $derived(busy ? (desk.view?.codes.textTaken ?? null) : null);
  const count = $derived(Math.max(0, typed.trim().split(/[\s-]+/).length - 1));
  const isComplete = $derived(reading?.code != null && relay.trim() !== "");

  // Nobody waits any more for what the code stands for.
  onDestroy(() => {
    if (busy) reception.giveUp();
  });

  async function read(): Promise<void> {
    const turn = ++turns;
    failure = null;
    let answer: CodeReading | null = null;
    await attempt(async () => {
      answer = await desk.api.readCode(typed, true);
    });
    if (turn === turns) reading = answer;
  }

  function choose(word: string): void {
    typed = withWord(typed, reading?.place ?? 0, word);
    field?.focus();
    void read();
  }

  function handleKey(event: KeyboardEvent): void {
    if (event.key === "ArrowDown" && words?.enter()) event.preventDefault();
  }

  async function receive(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (busy || !isComplete) return;
    busy = true;
    failure = null;
    failure = unlessCancelled(await attempt(() => reception.receive({ code: typed, relay: relay.trim() })));
    busy = false;
    await tick();
    if (reception.text === null) return;
    heading?.focus();
    failure = await attempt(() => reception.tell());
  }

  function again(): void {
    typed = "";
    reading = null;
    failure = null;
    reception.forget();
  }
</script>

{#if reception.text !== null}
  <section class="card stack" aria-labelledby="received-title">
    <h2 id="received-title" tabindex="-1" bind:this={heading}>{t("texts-arrived")}</h2>
    <p class="text" dir="auto" data-testid="received-text">{reception.text}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      <CopyButton text={reception.text} label={t("texts-copy")} testid="copy-received" />
      <button type="button" class="button" onclick={again} data-testid="text-again">{t("texts-again")}</button>
    </div>
  </section>
{:else}
  <form class="stack" onsubmit={receive}>
    <label class="field">
      <span>{t("texts-code")}</span>
      <input class="input mono" bind:value={typed} bind:this={field} oninput={read} onkeydown={handleKey} readonly={going !== null} spellcheck="false" autocapitalize="off" autocomplete="off"
        aria-describedby="texts-code-hint" data-testid="text-code-input" />
    </label>
    <p class="hint" id="texts-code-hint">{t("texts-code-hint")}</p>
    {#if going !== null}
      <CodeProgress code={going} isText ongiveup={() => reception.giveUp()} />
    {:else}
      {#if reading?.isCode}<CodeWords bind:this={words} {reading} {count} onchoose={choose} onleave={() => field?.focus()} />{/if}
      <CodeRelay bind:relay />
      {#if failure}<ErrorText error={failure} />{/if}
      <div><button type="submit" class="button primary" disabled={busy || !isComplete} data-testid="receive-text">{t("texts-receive-button")}</button></div>
    {/if}
  </form>
{/if}

<style>
  .text {
    max-height: 60vh;
    position: relative;
    overflow: auto;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
