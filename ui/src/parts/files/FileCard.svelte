<!-- The files of one message: names, size, how far the transfer is, and what can be done now. It reads
     the status itself, so that progress redraws nothing else. -->
<script lang="ts">
  import { type Snippet, untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { FileChanges } from "../../bindings/FileChanges";
  import { clock } from "../../clock.svelte";
  import { useDesk } from "../../desk";
  import { controls } from "../../files/actions";
  import { type FileMessage, offerSize, offerTitle, onlyItem } from "../../files/offer";
  import { type Action, actionsOf, isPassingOn, isRunning, isUnfinished, sentenceOf } from "../../files/status";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import ChangeList from "./ChangeList.svelte";
  import FileHead from "./FileHead.svelte";
  import FileItems from "./FileItems.svelte";

  interface Props {
    group: string;
    message: FileMessage;
    /** Under an image or in a list: icons instead of labels, and the same height while all goes well. */
    isCompact?: boolean;
    /** Whether it is the card in the image viewer. */
    isViewed?: boolean;
    /** Replaces the icon before the name. */
    lead?: Snippet;
  }
  const { group, message, isCompact = false, isViewed = false, lead }: Props = $props();

  /** Up to this size, an image arrives before anybody has read its speed. */
  const QUICK_BYTES = 25 * 1024 * 1024;
  const STEERING: Action[] = ["pause", "resume", "cancel"];
  const desk = useDesk();
  let card: HTMLElement | undefined = $state();
  let failure = $state.raw<AppError | null>(null);
  let changes = $state.raw<FileChanges | null>(null);
  let isCancelling = $state(false);
  let hadFocus = false;

  const at = $derived({ group, position: message.position });
  const isExpired = $derived(clock.nowMs >= message.expiresAtMs);
  const transfer = $derived(desk.files.statuses.of(group, message));
  const phase = $derived(transfer.state);
  const item = $derived(onlyItem(message));
  const name = $derived(offerTitle(message));
  const actions = $derived(actionsOf(message, transfer, isViewed));
  const hasIcons = $derived(isUnfinished(transfer) || (isCompact && phase !== "failed"));
  /** Files that are already here keep their labelled actions while the upload goes on. */
  const labelled = $derived(
    actions.filter((action) => !hasIcons || (!isCompact && transfer.isReadable && !STEERING.includes(action))),
  );
  const icons = $derived(actions.filter((action) => !labelled.includes(action)));
  const isQuiet = $derived(isCompact && isRunning(transfer) && message.bytes <= QUICK_BYTES);
  const sentence = $derived(isQuiet ? null : sentenceOf(message, transfer, isExpired));

  /** Changes with the message and with each completed save, but not with progress. */
  const saveKey = $derived([group, message.position, transfer.savingTo, transfer.saved[0]].join("\n"));
  $effect(() => {
    void saveKey;
    if (isCompact) return undefined;
    let isCurrent = true;
    void attempt(async () => {
      const found = await untrack(() => desk.api.fileChanges(at));
      if (isCurrent) changes = found;
    });
    return () => (isCurrent = false);
  });

  // A new state replaces the button that led to it; the focus stays in the card.
  $effect.pre(() => {
    void phase;
    // Opening saves first, and the states of that save can arrive after the error of opening.
    if (untrack(() => failure)?.code !== "file-manager-unavailable") failure = null;
    hadFocus = card?.contains(document.activeElement) ?? false;
  });
  $effect(() => {
    void phase;
    if (!hadFocus || document.activeElement !== document.body) return;
    (card?.querySelector<HTMLElement>("[data-action]") ?? card)?.focus({ preventScroll: true });
  });

  async function run(action: Action): Promise<void> {
    const isSending = message.own && transfer.savingTo === null && (transfer.isReadable || transfer.wait === "phone");
    if (action === "cancel" && isSending) isCancelling = true;
    else failure = await attempt(() => desk.files.saving.run(action, group, message));
  }
</script>

{#snippet buttons(shown: Action[])}
  {#each shown as action (action)}
    {const { label, icon, testid } = $derived(controls[action])}
    <!-- Beside Open and a save, a third label would begin a second line. -->
    {const isIcon = $derived(
      icons.includes(action) || (action === "saveAs" && actions[0] === "open" && actions.length > 2),
    )}
    <button
      type="button"
      class={isIcon ? "icon-button" : "button small"}
      title={isIcon ? t(label) : undefined}
      aria-label={t("transfer-action-of", { action: t(label), name })}
      onclick={() => run(action)}
      data-action
      data-testid={testid}
    >
      <Icon name={icon} size={isIcon ? "normal" : "small"} />{#if !isIcon}{t(label)}{/if}
    </button>
  {/each}
{/snippet}

<div class="file" bind:this={card} tabindex="-1" data-testid="file-card" data-state={phase}>
  <FileHead
    {name}
    {item}
    size={offerSize(message)}
    {transfer}
    {lead}
    hasIcon={message.thumbnail === null}
    hasArrived={isPassingOn(message, transfer)}
  >
    {#if hasIcons}<div class="icons">{@render buttons(icons)}</div>{/if}
  </FileHead>
  {#if item === null}<FileItems items={message.items} count={message.itemCount} />{/if}
  {#if sentence !== null}
    <p class="fact {phase}" title={transfer.saved[0]} data-testid="file-state">
      <span class="state">{sentence.text}</span>
      {#if sentence.detail !== null}<span class="detail">{sentence.detail}</span>{/if}
    </p>
  {/if}
  {#if transfer.failure?.path}
    <bdi class="fact mono" data-testid="file-failed-path">{cleanName(transfer.failure.path, Infinity)}</bdi>
  {/if}
  {#if changes !== null}<ChangeList {changes} />{/if}
  {#if labelled.length > 0}<div class="labelled">{@render buttons(labelled)}</div>{/if}
  {#if failure}<ErrorText error={failure} onclose={() => (failure = null)} />{/if}
</div>
{#if isCancelling}
  <ConfirmDialog
    title={t("transfer-cancel-title")}
    does={[t("transfer-cancel-does")]}
    doesNot={[t("transfer-cancel-not")]}
    confirm={t("transfer-cancel-go")}
    run={() => desk.api.cancelFile(at)}
    onclose={() => (isCancelling = false)}
  />
{/if}

<style>
  .file {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.375rem;
  }

  .fact {
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
    line-height: 1.35;
  }

  .mono {
    overflow-wrap: anywhere;
  }

  .detail {
    display: block;
  }

  .waiting .state,
  .paused .state {
    color: var(--caution);
    font-weight: 600;
  }

  .failed .state {
    color: var(--bad);
    font-weight: 650;
  }

  .icons {
    display: flex;
    margin-inline: -0.25rem -0.375rem;
  }

  .icon-button {
    min-width: 2rem;
    min-height: 2rem;
  }

  .labelled {
    display: flex;
    flex-wrap: wrap;
    gap: 0.375rem;
    margin-bottom: 0.25rem;
  }
</style>
