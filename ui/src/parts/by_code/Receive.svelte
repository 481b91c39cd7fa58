<!-- The receiving side: takes a code or a link, and shows the text or the offer that it stands for.
     A text is acknowledged only once it is shown. -->
<script lang="ts">
  import { onDestroy, tick } from "svelte";
  import type { AppError, CodeLink, CodeReading, TakeCode } from "../../bindings";
  import { catchFocus } from "../../by_code/focus";
  import { hereOption, publicOption } from "../../by_code/relays";
  import { codeDetails } from "../../by_code/status";
  import { unlessCancelled, withWord } from "../../codes";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import ErrorText from "../ErrorText.svelte";
  import CodeProgress from "../codes/CodeProgress.svelte";
  import CodeRelay from "../codes/CodeRelay.svelte";
  import CodeWords from "../codes/CodeWords.svelte";
  import ReceivedFiles from "./ReceivedFiles.svelte";

  const desk = useDesk();
  const { reception } = desk;
  let typed = $state("");
  let relay = $state("");
  let reading = $state.raw<CodeReading | null>(null);
  let link = $state.raw<CodeLink | null>(null);
  let allowsPublic = $state(false);
  let isLiteral = $state(false);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let field: HTMLInputElement | undefined = $state();
  let words: CodeWords | undefined = $state();
  let heading: HTMLElement | undefined = $state();
  let turns = 0;
  const taken = $derived(desk.view?.codes.textTaken ?? null);
  const files = $derived(codeDetails(desk.view).taken);
  const here = $derived(desk.view?.relay.state === "on" ? [hereOption(true)] : []);
  const going = $derived(busy ? taken : null);
  const count = $derived(Math.max(0, typed.trim().split(/[\s-]+/).length - 1));
  /** Whether the text was corrected, although a sender may have chosen exactly that as the code. */
  const isAmbiguous = $derived(reading?.corrected === true && /^\d+-\S+$/.test(typed.trim()));
  const request = $derived.by((): TakeCode | null => {
    if (link !== null) return link.isPublic && !allowsPublic ? null : { code: typed, relay: link.relay };
    if (reading?.code == null || relay.trim() === "") return null;
    // The code of a link is never corrected.
    const chosen = isLiteral ? `wormhole-transfer:${encodeURIComponent(typed.trim())}` : reading.code;
    return { code: isAmbiguous ? chosen : typed, relay: relay.trim() };
  });

  // Nobody waits any more for what the code stands for.
  onDestroy(() => {
    if (busy) reception.giveUp();
  });

  /** Reads the field. Returns false if a later reading has replaced this one. */
  async function read(): Promise<boolean> {
    const turn = ++turns;
    const refused = await attempt(async () => {
      const asLink = await desk.api.readCodeLink({ text: typed });
      const asCode = asLink === null ? await desk.api.readCode({ text: typed, any: true }) : null;
      if (turn === turns) [link, reading] = [asLink, asCode];
    });
    if (turn !== turns) return false;
    failure = refused;
    if (refused !== null) [link, reading] = [null, null];
    return true;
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
    // Enter may come before the last letters were read, and so before their choice was shown.
    const wasAmbiguous = isAmbiguous;
    if (!(await read()) || (isAmbiguous && !wasAmbiguous)) return;
    const args = request;
    if (busy || args === null) return;
    busy = true;
    failure = null;
    failure = unlessCancelled(await attempt(() => reception.receive(args)));
    busy = false;
    await tick();
    if (reception.text === null) return catchFocus(field);
    heading?.focus();
    failure = await attempt(() => reception.tell());
  }

  function again(): void {
    typed = "";
    reading = null;
    link = null;
    allowsPublic = false;
    isLiteral = false;
    failure = null;
    if (files === null) reception.forget();
    else reception.giveUp();
  }
</script>

{#if reception.text !== null}
  <section class="card stack" aria-labelledby="received-title">
    <h2 id="received-title" tabindex="-1" bind:this={heading}>{t("by-code-arrived")}</h2>
    <p class="text" dir="auto" data-testid="received-text">{reception.text}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      <CopyButton text={reception.text} label={t("by-code-copy")} testid="copy-received" />
      <button type="button" class="button" onclick={again} data-testid="text-again">{t("by-code-again")}</button>
    </div>
  </section>
{:else if taken !== null && files !== null}
  <ReceivedFiles code={taken} {files} onend={again} />
{:else}
  <form class="stack" onsubmit={receive}>
    <label class="field">
      <span>{t("enter-label")}</span>
      <input
        class="input mono"
        bind:value={typed}
        bind:this={field}
        oninput={read}
        onkeydown={handleKey}
        readonly={going !== null}
        spellcheck="false"
        autocapitalize="off"
        autocomplete="off"
        aria-describedby="texts-code-hint"
        data-first
        data-testid="text-code-input"
        {@attach catchFocus}
      />
    </label>
    <p class="hint" id="texts-code-hint">{t("by-code-code-hint")}</p>
    {#if going !== null}
      <CodeProgress code={going} isText ongiveup={() => reception.giveUp()} />
    {:else}
      {#if reading?.isCode}<CodeWords
          bind:this={words}
          {reading}
          {count}
          onchoose={choose}
          onleave={() => field?.focus()}
        />{/if}
      {#if isAmbiguous}
        <label class="check">
          <input type="checkbox" bind:checked={isLiteral} data-testid="code-literal" />
          <span>{t("by-code-literal")} <span class="hint">{t("by-code-literal.about")}</span></span>
        </label>
      {/if}
      {#if link === null}
        <CodeRelay bind:relay further={[...here, publicOption()]} />
      {:else if link.isPublic}
        <label class="check">
          <input type="checkbox" bind:checked={allowsPublic} data-testid="link-public" />
          <span>{t("by-code-public.link")} <span class="hint">{t("by-code-public.about")}</span></span>
        </label>
      {:else}
        <p class="notice" role="status" data-testid="link-relay">{t("by-code-link-relay", { relay: link.relay })}</p>
      {/if}
      {#if failure}<ErrorText error={failure} />{/if}
      <div>
        <button type="submit" class="button primary" disabled={busy || request === null} data-testid="receive-text">
          {t("by-code-receive-button")}
        </button>
      </div>
    {/if}
  </form>
{/if}

<style>
  .check .hint {
    display: block;
  }

  .text {
    max-height: 60vh;
    position: relative;
    overflow: auto;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
