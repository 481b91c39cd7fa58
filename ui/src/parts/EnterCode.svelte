<!-- The joining side: takes a code in any form it arrives in, says which relay it names,
     and connects only after the person has seen that. -->
<script lang="ts">
  import { onDestroy, onMount, tick, untrack } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { CodeReading } from "../bindings/CodeReading";
  import type { InvitationPreview } from "../bindings/InvitationPreview";
  import type { InvitationText } from "../bindings/InvitationText";
  import { unlessCancelled, withWord } from "../codes";
  import { useDesk } from "../desk";
  import { encodeBase64, firstImage } from "../files";
  import { nameProblem } from "../name_problem";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import { isStrayTyping } from "../text_input";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import NameField from "./NameField.svelte";
  import Waiting from "./Waiting.svelte";
  import CodeProgress from "./codes/CodeProgress.svelte";
  import CodeRelay from "./codes/CodeRelay.svelte";
  import CodeWords from "./codes/CodeWords.svelte";

  interface Props {
    /** The group whose entry the join continues. */
    group: string | null;
    /** What a link brought along. */
    invitation: string;
  }
  const { group, invitation }: Props = $props();

  const PAUSE_MS = 200;
  const CANCELLED: AppError = { code: "code-cancelled", args: {} };
  const desk = useDesk();
  /** A first start by link or by a dropped image has passed no other field for the name. */
  const asksName = desk.view?.deviceName === "" && desk.typedName === null;
  let name = $state(desk.deviceName);
  let nameField: HTMLInputElement | undefined = $state();
  let text = $state(untrack(() => invitation));
  let relayAddress = $state("");
  let preview = $state.raw<InvitationPreview | null>(null);
  /** What was typed, where it is meant as a code that was read out. */
  let reading = $state.raw<CodeReading | null>(null);
  let codeRelay = $state("");
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let imagesPending = $state(0);
  let fileInput: HTMLInputElement | undefined = $state();
  let field: HTMLTextAreaElement | undefined = $state();
  let words: CodeWords | undefined = $state();
  let turns = 0;
  /** Grows when the person stops waiting or leaves: what comes of it later is nobody's. */
  let stops = 0;

  const taken = $derived(busy ? (desk.view?.codes.taken ?? null) : null);
  const canConnect = $derived.by(() => {
    if (busy || nameProblem(name) !== null) return false;
    if (reading !== null) return reading.code !== null && codeRelay.trim() !== "";
    return preview !== null && (!preview.needsRelay || relayAddress.trim() !== "");
  });
  const wordCount = $derived(Math.max(0, text.trim().split(/[\s-]+/).length - 1));
  /** A word that can't be one is said once the next one is begun, or nothing begins like it. */
  const wordFailure = $derived(reading?.failure?.args["part"] === "word" && (Number(reading.failure.args["place"]) < wordCount || reading.words.length === 0) ? reading.failure : null);

  onMount(() => {
    if (text !== "") void readTyped(++turns);
    (nameField ?? field)?.focus();
    nameField?.select();
  });

  $effect(() => {
    if (desk.fileDrag !== "dropped") return;
    desk.fileDrag = "left";
    untrack(() => void readImage(() => desk.api.readDroppedInvitation()));
  });

  // Nobody waits any more for what a code leads to.
  onDestroy(() => {
    stops += 1;
    if (busy && reading !== null) void desk.api.cancelTaking().catch(() => undefined);
  });

  function stop(): void {
    stops += 1;
    void desk.api.cancelTaking().catch(() => undefined);
  }

  function handleInput(): void {
    preview = null;
    failure = null;
    const turn = ++turns;
    if (text.trim() === "") reading = null;
    else if (/^\s*\d/.test(text)) void readTyped(turn);
    else setTimeout(() => {
      if (turn === turns) void readTyped(turn);
    }, PAUSE_MS);
  }

  /** Reads what stands in the field. Throws why it is refused, for whoever asked to say it. */
  async function read(turn: number): Promise<void> {
    let answer: InvitationPreview | null = null;
    let code: CodeReading | null = null;
    const refused = await attempt(async () => {
      const typed = await desk.api.readCode({ text, any: false });
      if (typed.isCode) code = typed;
      else answer = await desk.api.readInvitation({ text });
    });
    // Something newer may have been pasted meanwhile.
    if (turn !== turns) return;
    reading = code;
    preview = answer;
    if (refused !== null) throw refused;
  }

  async function readTyped(turn: number): Promise<void> {
    const refused = await attempt(() => read(turn));
    if (turn === turns) failure = refused;
  }

  function choose(word: string): void {
    text = withWord(text, reading?.place ?? 0, word);
    field?.focus();
    handleInput();
  }

  function handleKey(event: KeyboardEvent): void {
    if (event.isComposing) return;
    if (event.key === "ArrowDown" && words?.enter()) event.preventDefault();
    if (event.key !== "Enter") return;
    event.preventDefault();
    void submit();
  }

  /** Connects, or goes to the address if only that is missing. Enter may come before the text was read. */
  async function submit(): Promise<void> {
    if (busy || text.trim() === "") return;
    await readTyped(++turns);
    await tick();
    if (canConnect) await connect();
    else if (preview !== null || reading?.code) field?.form?.querySelector<HTMLElement>("input.mono")?.focus();
  }

  async function readImage(ask: () => Promise<InvitationText>): Promise<void> {
    if (busy) return;
    const turn = ++turns;
    preview = null;
    failure = null;
    imagesPending += 1;
    const refused = await attempt(async () => {
      const answer = await ask();
      if (turn !== turns) return;
      text = answer.text;
      await read(turn);
    });
    imagesPending -= 1;
    if (turn === turns) failure = refused;
    (nameField ?? field)?.focus();
  }

  function handleFile(input: HTMLInputElement): void {
    const file = firstImage(input.files);
    input.value = "";
    if (file !== null) void readImage(async () => desk.api.readInvitationImage({ bytesBase64: encodeBase64(await file.arrayBuffer()) }));
  }

  function handlePaste(event: ClipboardEvent): void {
    if (event.clipboardData?.getData("text/plain")) return;
    event.preventDefault();
    void readImage(() => desk.api.readPastedInvitation());
  }

  async function connect(): Promise<void> {
    if (!canConnect) return;
    busy = true;
    failure = null;
    failure = unlessCancelled(await attempt(() => (reading === null ? join(text, preview?.needsRelay ? relayAddress.trim() : null) : take())));
    busy = false;
    field?.focus();
  }

  async function join(invitation: string, address: string | null): Promise<void> {
    const args = { invitation, relayAddress: address };
    const from = desk.place;
    const joined = await (group === null ? desk.api.joinGroup({ ...args, deviceName: name.trim() }) : desk.api.rejoinGroup({ ...args, group }));
    void attempt(() => offerStandIn(joined.group, invitation));
    // Whoever went elsewhere meanwhile isn't fetched back. That this is shown no more says
    // nothing: the first group alone takes it off the screen.
    if (desk.place === from) desk.openGroup(joined.group);
  }

  /** Each attempt waits a second for mDNS, so the other computer's name may follow the offer. */
  const NAMING_ATTEMPTS_MAX = 10;

  /** The join doesn't wait for the offer. If none is shown in time, the conversation asks later. */
  async function offerStandIn(joined: string, invitation: string): Promise<void> {
    desk.standInOffers.delete(joined);
    for (let count = 0; count < NAMING_ATTEMPTS_MAX; count += 1) {
      const offer = await desk.api.standInOffer({ text: invitation });
      if (offer === null) return;
      desk.standInOffers.set(joined, { ...offer, on: desk.standInOffers.get(joined)?.on ?? true });
      if (offer.host !== null) return;
    }
  }

  /** Exchanges the code. An invitation to the relay that was named is followed at once; one to
      another relay is shown first. The code is spent by now: what it stood for takes its place,
      so that a join that fails can be tried again. Nothing is followed once the person stopped
      or left, even if it came in the same moment. */
  async function take(): Promise<void> {
    const begun = stops;
    const { invitation, isSameRelay } = await desk.api.takeCode({ code: text, relay: codeRelay.trim() });
    if (begun !== stops) throw CANCELLED;
    text = invitation;
    await read(++turns);
    if (begun !== stops) return;
    if (isSameRelay) await join(invitation, null);
  }
</script>

<svelte:window onkeydown={(event) => isStrayTyping(event) && field?.focus()} />

<form class={["stack", { over: desk.fileDrag === "entered" }]} onsubmit={(event) => { event.preventDefault(); void connect(); }}>
  {#if asksName}<NameField bind:value={name} bind:field={nameField} label={t("name-label")} hint={t("name-hint")} testid="device-name" />{/if}
  <label class="field">
    <span>{t("enter-label")}</span>
    <textarea class={["input mono", { code: reading !== null }]} rows={reading === null ? 2 : 1} bind:value={text} bind:this={field} oninput={handleInput} onkeydown={handleKey} onpaste={handlePaste}
      placeholder={t("enter-example")} spellcheck="false" autocapitalize="off" autocomplete="off" readonly={taken !== null} data-testid="invitation-input"></textarea>
  </label>
  {#if reading !== null && taken === null}
    <CodeWords bind:this={words} {reading} count={wordCount} onchoose={choose} onleave={() => field?.focus()} />
    {#if wordFailure}<ErrorText error={wordFailure} announce={false} />{/if}
  {:else if imagesPending > 0}
    <Waiting text={t("enter-reading-image")} />
  {:else if reading === null && preview === null}
    <div class="row">
      <button type="button" class="button small" onclick={() => fileInput?.click()} data-testid="open-image"><Icon name="picture" size="small" />{t("enter-open-image")}</button>
      <span class="hint">{t("enter-drop")}</span>
    </div>
  {/if}
  <input class="visually-hidden" type="file" accept="image/png,image/jpeg" bind:this={fileInput} tabindex="-1" aria-hidden="true" data-testid="image-input" onchange={(event) => handleFile(event.currentTarget)} />
  {#if failure}<ErrorText error={failure} />{/if}
  {#if taken !== null}<CodeProgress code={taken} ongiveup={stop} />{/if}
  <!-- It stays mounted while a code is tried, so that nearby computers stay known. -->
  <div hidden={taken !== null || (reading === null && text.trim() !== "")}>
    <section class="card small stack" data-testid="code-form"><CodeRelay bind:relay={codeRelay} isForJoining /></section>
  </div>

  {#if preview}
    <section class="card small stack" aria-live="polite" data-testid="invitation-preview">
      {#if preview.needsRelay}
        <h2>{t("preview-token")}</h2>
        <label class="field">
          <span>{t("relay-address-label")}</span>
          <input class="input mono" bind:value={relayAddress} spellcheck="false" autocomplete="off" data-testid="relay-address" />
          <span class="hint">{t("relay-address-hint")}</span>
        </label>
      {:else}
        <h2>{t("preview-relay")}</h2>
        <p class="relay" data-testid="preview-relay"><bdi>{preview.relayHost}</bdi></p>
        {#if preview.relayWords}<p class="hint">{t("preview-relay-key")} <span class="mono">{preview.relayWords}</span></p>{/if}
      {/if}
      <p class="hint">{t("preview-nothing-yet", { name: cleanName(name) })}</p>
    </section>
  {/if}
  <div hidden={taken !== null}>
    <button type="submit" class="button primary" disabled={!canConnect} data-testid="connect">
      {busy ? t("enter-connecting") : t("enter-connect")}
    </button>
  </div>
</form>

<style>
  form {
    border-radius: var(--radius);
  }

  .over {
    outline: 0.1875rem dashed var(--accent);
    outline-offset: 0.75rem;
  }

  textarea {
    line-height: 1.4;
    resize: none;
  }

  .code {
    font-size: 1.25rem;
  }

  .relay {
    font-size: 1.25rem;
    font-weight: 650;
  }
</style>
