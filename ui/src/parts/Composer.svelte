<!-- Where a message is written. Enter sends, Shift+Enter breaks, and neither does while an
     input method is composing. Nothing is ever cut: what is too long stays, and is offered as a file. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { type Audience, hasChooser, isChoiceOf, sendText } from "../addressing/audience";
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { contextMenu } from "../context_menu.svelte";
  import { useDesk } from "../desk";
  import { DRAFT_BYTES_MAX } from "../drafts";
  import { attachMenu } from "../menus";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import { charactersOver, incomingText, isSendKey, refuseLongText } from "../text_input";
  import AddresseeChooser from "./addressing/AddresseeChooser.svelte";
  import ComposerTarget from "./conversation/ComposerTarget.svelte";
  import EmojiButton from "./conversation/EmojiButton.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
    onsent: () => void;
    /** Asked to begin editing the newest own text. */
    oneditlast: () => void;
  }
  const { group, onsent, oneditlast }: Props = $props();

  const COUNTER_FROM = 0.85;
  const desk = useDesk();
  const encoder = new TextEncoder();
  const target = $derived(desk.composing.target(group.id));
  const isEditing = $derived(typeof target?.edit === "string");
  const text = $derived(target?.edit ?? desk.drafts.text(group.id, group.draft));
  const audience: Audience = $derived(isEditing ? { kind: "edit", names: target?.message.addressed?.to ?? null } : desk.choices.audience(group.id));
  const isChooserShown = $derived(hasChooser(group, audience));
  const describedBy = $derived([isChooserShown && "composer-to", target !== null && "composer-target"].filter(Boolean).join(" "));
  let chooser: AddresseeChooser | undefined = $state();
  let field: HTMLTextAreaElement | undefined = $state();
  let failure = $state.raw<AppError | null>(null);
  /** The text of the paste or drop that `failure` refused. */
  let refusedText = $state("");
  let width = $state(0);
  let isOpen = true;

  onMount(() => () => (isOpen = false));

  const bytes = $derived(encoder.encode(text).length);
  const max = $derived(group.maxBodyBytes);
  const isTooLong = $derived(bytes > max);
  const isDraftTooLong = $derived(bytes > DRAFT_BYTES_MAX && !isEditing);
  const canSend = $derived(text.trim() !== "" && !isTooLong);

  export function focus(): void {
    field?.focus();
  }

  $effect(() => {
    void text;
    fitHeight();
  });

  $effect(() => {
    const { id } = group;
    if (desk.choices.isMarkStale(id)) untrack(() => desk.choices.endDraft(id));
  });

  // The width comes from a resize observer, whose element must not change size in the same frame.
  $effect(() => {
    void width;
    const frame = requestAnimationFrame(fitHeight);
    return () => cancelAnimationFrame(frame);
  });

  function fitHeight(): void {
    const line = field?.parentElement;
    if (!field || !line) return;
    // If the line shrank with the field while that is measured, the messages would scroll.
    line.style.minHeight = `${line.offsetHeight}px`;
    field.style.height = "auto";
    field.style.height = `${field.scrollHeight + 2}px`;
    line.style.minHeight = "";
  }

  function limitText(event: ClipboardEvent | DragEvent): void {
    failure = refuseLongText(event);
    refusedText = failure === null ? "" : incomingText(event);
    event.stopPropagation();
  }

  function attachRefused(): void {
    const long = refusedText;
    failure = null;
    refusedText = "";
    field?.focus();
    void desk.files.attach(() => desk.api.attachText({ text: long }));
  }

  function attachDraft(): void {
    field?.focus();
    void desk.files.attachDraft(text);
  }

  /** The menu and the preview give the focus back to where it was, which should be the field. */
  function showAttachMenu(button: HTMLElement): void {
    field?.focus();
    contextMenu.openAt(button, attachMenu(desk));
  }

  function handleInput(now: string): void {
    failure = null;
    if (target !== null && isEditing) desk.composing.set(group.id, { ...target, edit: now });
    else desk.drafts.keep(group.id, now);
  }

  function chooseDevices(to: string[]): void {
    failure = null;
    desk.choices.choose(group.id, to);
  }

  function cancelTarget(): void {
    failure = null;
    desk.composing.set(group.id, null);
    field?.focus();
  }

  function handleKey(event: KeyboardEvent): void {
    const isPlain = !(event.ctrlKey || event.metaKey || event.altKey || event.shiftKey || event.isComposing);
    if (isSendKey(event)) void send();
    else if (event.key === "Escape" && isPlain && target !== null) cancelTarget();
    else if (event.key === "ArrowUp" && isPlain && target === null && text === "") oneditlast();
    else return;
    event.preventDefault();
  }

  async function send(): Promise<void> {
    if (!canSend) return;
    if (audience.kind === "undecided") return chooser?.open();
    // The group may be closed, or another one open, before the app answers.
    const { id } = group;
    const [sent, about, isEdit, to] = [text, target, isEditing, audience];
    field?.focus();
    desk.composing.set(id, null);
    const position = about?.message.position;
    const refused = await attempt(() =>
      isEdit && position !== undefined ? desk.api.editMessage({ group: id, position, text: sent }) : desk.drafts.send(id, sent, () => sendText(desk.api, { group: id, text: sent, replyTo: position ?? null }, to)),
    );
    // The next attempt is about the same message, unless that is gone. An edit has no draft to go back to.
    if (refused !== null && (isEdit || refused.code !== "message-unknown") && desk.composing.target(id) === null) desk.composing.set(id, about);
    // A text that has come back must not go to devices that were chosen for the next one.
    if (refused !== null && !isEdit && !(to.kind === "chosen" && isChoiceOf(to, desk.choices.to(id))) && desk.choices.audience(id).kind === "chosen") desk.choices.askAgain(id);
    if (refused === null && to.kind === "reply") desk.choices.endDraft(id);
    if (refused === null) desk.endWelcome(id);
    if (!isOpen) {
      if (refused !== null) desk.trouble = refused;
      return;
    }
    failure = refused;
    if (refused === null && !isEdit) onsent();
  }
</script>

<form class="in-column" onsubmit={(event) => { event.preventDefault(); void send(); }}>
  {#if failure}<ErrorText error={failure} onclose={() => (failure = null)} />{/if}
  {#if failure?.code === "input-refused"}
    <div><button type="button" class="button small" onclick={attachRefused} data-testid="paste-as-file"><Icon name="attach" size="small" />{t("attach-pasted-text")}</button></div>
  {/if}
  {#if bytes > max * COUNTER_FROM}
    <p class={["counter", { over: isTooLong }]} role="status" data-testid="byte-counter">
      {isTooLong ? t("composer-too-long", { over: charactersOver(text, max) }) : t("composer-left", { left: max - bytes })}
      {#if isDraftTooLong}{t("composer-draft-too-long")}{/if}
    </p>
  {/if}
  {#if isTooLong && !isEditing}
    <div><button type="button" class="button small" onclick={attachDraft} data-testid="send-as-file"><Icon name="attach" size="small" />{t("attach-text")}</button></div>
  {/if}
  {#if target !== null}<ComposerTarget {group} {target} oncancel={cancelTarget} />{/if}
  {#if isChooserShown}<AddresseeChooser bind:this={chooser} id="composer-to" {group} {audience} onchange={chooseDevices} onclose={focus} />{/if}
  <div class="line" bind:clientWidth={width}>
    <button type="button" class="icon-button" aria-label={t("attach")} title={t("attach")} aria-haspopup="menu" onclick={(event) => showAttachMenu(event.currentTarget)}
      data-testid="attach"><Icon name="attach" /></button>
    <textarea class="input" id="composer" rows="1" dir={text === "" ? undefined : "auto"} bind:this={field} bind:value={() => text, handleInput} onkeydown={handleKey}
      onpaste={(event) => { desk.files.handlePaste(event); limitText(event); }} ondrop={limitText} data-max-bytes={DRAFT_BYTES_MAX} aria-label={t("composer-label")}
      placeholder={t("composer-label")} aria-invalid={isTooLong} aria-describedby={describedBy || undefined} data-testid="composer"></textarea>
    <EmojiButton {field} oninput={handleInput} />
    <button type="submit" class="button primary" disabled={!canSend} aria-label={t(isEditing ? "save" : "send")} title={t(isEditing ? "save" : "send")} data-testid="send"><Icon name={isEditing ? "check" : "send"} /></button>
  </div>
</form>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.5rem;
    padding: 0.625rem 0 1rem;
  }

  .line {
    display: flex;
    align-items: end;
    gap: 0.25rem;
  }

  textarea {
    flex: 1;
    max-height: min(14rem, 40vh);
    padding-block: 0.5625rem;
    border-radius: 1.375rem;
    padding-inline: 1.125rem;
    resize: none;
    overflow: auto;
  }

  .line > :global(button) {
    flex: none;
    width: 2.75rem;
    height: 2.75rem;
    padding: 0;
    border-radius: 50%;
  }

  .counter {
    color: var(--ink-soft);
    font-size: 0.875rem;
    font-variant-numeric: tabular-nums;
  }

  .over {
    color: var(--bad);
    font-weight: 600;
  }
</style>
