<!-- What is about to be sent, and to whom. Nothing leaves before Send, or Enter in the caption. -->
<script lang="ts">
  import { tick, untrack } from "svelte";
  import { audienceText, hasChooser, idsOf, isEveryone } from "../../addressing/audience";
  import { isWrittenHere, senderName } from "../../authors";
  import type { AppError } from "../../bindings/AppError";
  import type { GroupView } from "../../bindings/GroupView";
  import { plainText } from "../../content";
  import { useDesk } from "../../desk";
  import { DRAFT_BYTES_MAX } from "../../drafts";
  import { sizeLine } from "../../files/offer";
  import type { Row } from "../../files/attachments.svelte";
  import type { Outgoing } from "../../files/outgoing.svelte";
  import { groupName } from "../../groups";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { formatList, t } from "../../text";
  import { isSendKey, refuseLongText } from "../../text_input";
  import AddresseeChooser from "../addressing/AddresseeChooser.svelte";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Excerpt from "../conversation/Excerpt.svelte";
  import Choice from "../settings/Choice.svelte";
  import AttachmentRow from "./AttachmentRow.svelte";
  import KeepLocation from "./KeepLocation.svelte";

  interface Props {
    outgoing: Outgoing;
  }
  const props: Props = $props();

  const desk = useDesk();
  const { files } = desk;
  const outgoing = untrack(() => props.outgoing);
  let field: HTMLTextAreaElement | undefined = $state();
  let chooser: AddresseeChooser | undefined = $state();
  /** Why the group's relay takes no files. */
  let refusal = $state.raw<AppError | null>(null);

  const { rows, isSending } = $derived(outgoing);
  const reply = $derived(files.replyOf(outgoing));
  const hasRows = $derived(rows.length > 0);
  const group: GroupView | undefined = $derived(files.groups.find(({ id }) => id === outgoing.group));
  const audience = $derived(files.audienceOf(outgoing));
  const isChooserShown = $derived(group !== undefined && hasChooser(group, audience));
  // A device that can be addressed also receives files.
  const outdated = $derived(
    isEveryone(audience) ? (group?.members.filter((member) => !member.receivesFiles) ?? []) : [],
  );
  const total = $derived.by(() => {
    if (rows.length < 2 || rows.some(({ preview }) => preview === null)) return null;
    const sum = (key: "bytes" | "files"): number => rows.reduce((all, { preview }) => all + (preview?.[key] ?? 0), 0);
    return sizeLine(sum("bytes"), sum("files"));
  });
  const isComplete = $derived(
    hasRows ? refusal === null && rows.every((row) => row.failure === null) : outgoing.caption.trim() !== "",
  );
  const failure = $derived(refusal ?? outgoing.failure);
  const canSend = $derived(isComplete && !isSending && audience.kind !== "undecided");

  /** Whether all addressees are this computer's phones, which get files without the group's relay. */
  const isLocal = $derived(
    audience.kind === "chosen" &&
      audience.to.length > 0 &&
      audience.to.every((id) => group?.addressees?.some((one) => one.id === id && one.member === group.me.id)),
  );

  const title = $derived.by(() => {
    if (group === undefined) return t("send");
    if (idsOf(audience).length === 1) return t("attach-title", { group: audienceText(group, audience) });
    return isEveryone(audience) && !outgoing.hasChoice ? t("attach-title", { group: groupName(group) }) : t("send");
  });

  // The group may end while this is open.
  $effect(() => {
    if (group === undefined) untrack(() => files.close());
  });

  $effect(() => {
    const asked = outgoing.group;
    refusal = null;
    if (!hasRows || isLocal) return;
    void attempt(() => desk.api.checkFiles({ group: asked })).then((error) => {
      if (asked === outgoing.group && !isLocal && error?.code === "file-refused") refusal = error;
    });
  });

  // After the dialog has opened, which gives the focus to its first button.
  $effect(() => {
    void rows.length;
    void tick().then(() => field?.focus());
  });

  function remove(id: number): void {
    outgoing.remove([id]);
    if (outgoing.rows.length === 0) files.close();
  }

  function skipUnreadable(row: Row): void {
    outgoing.skipUnreadable(row);
    field?.focus();
  }

  function send(event: Event): void {
    event.preventDefault();
    if (audience.kind === "undecided") chooser?.open();
    else if (canSend) void files.send();
  }

  function handlePaste(event: ClipboardEvent & { currentTarget: HTMLTextAreaElement }): void {
    files.handlePaste(event);
    outgoing.failure = refuseLongText(event);
  }
</script>

<Dialog {title} onclose={() => files.close()} testid="attachments" isKept>
  {#if outgoing.hasChoice}
    <fieldset disabled={isSending}>
      <Choice
        label={t("attach-group")}
        value={outgoing.group}
        options={files.groups.map((one) => ({ value: one.id, label: groupName(one) }))}
        onchange={(id) => files.chooseGroup(outgoing, id)}
        testid="attach-group"
      />
    </fieldset>
  {/if}
  {#if reply !== null}
    <div class="reply" data-testid="attach-reply">
      <Excerpt
        title={isWrittenHere(reply) ? t("composer-reply-own") : t("composer-reply", { name: senderName(reply) })}
        text={plainText(reply) ?? t("message-unknown")}
        passedOnBy={reply.passedOnBy}
      />
    </div>
  {/if}
  {#if hasRows}
    <ul>
      {#each rows as row (row.id)}
        <AttachmentRow
          {row}
          isAlone={rows.length === 1}
          disabled={isSending}
          onremove={() => remove(row.id)}
          onskip={() => skipUnreadable(row)}
        />
      {/each}
    </ul>
    <div class={["row more", { over: files.isDraggedOver }]}>
      <button
        type="button"
        class="button small"
        disabled={isSending}
        onclick={() => files.attach(desk.api.attachFiles)}
        data-testid="attach-more-files"
      >
        <Icon name="plus" size="small" />{t("attach-files")}
      </button>
      <button
        type="button"
        class="button small"
        disabled={isSending}
        onclick={() => files.attach(desk.api.attachFolder)}
        data-testid="attach-more-folder"
      >
        <Icon name="plus" size="small" />{t("attach-folder")}
      </button>
      {#if total !== null}<span class="hint total" data-testid="attachments-total">{total}</span>{/if}
    </div>
  {/if}
  <KeepLocation attachments={outgoing} sharedKey="attach-location-shared" />
  {#if hasRows && refusal === null && outdated.length > 0}
    {const names = $derived(formatList(outdated.map(({ name }) => cleanName(name))))}
    <div class="caution" data-testid="attach-outdated">
      <Icon name="info" />
      <p>{t("attach-outdated", { names, count: outdated.length })}</p>
    </div>
  {/if}
  <form class="actions" onsubmit={send}>
    {#if failure !== null}<div class="failure"><ErrorText error={failure} /></div>{/if}
    <!-- Beside the caption, as in the composer. -->
    {#if group !== undefined && isChooserShown}
      <div class="to">
        <AddresseeChooser
          bind:this={chooser}
          id="attach-to"
          {group}
          {audience}
          disabled={isSending}
          onchange={(to) => files.chooseDevices(outgoing, to)}
          onclose={() => field?.focus()}
          testid="attach-to"
        />
      </div>
    {/if}
    <textarea
      class="input"
      rows={hasRows ? 2 : 6}
      dir={outgoing.caption === "" ? undefined : "auto"}
      bind:this={field}
      bind:value={() => outgoing.caption, (caption) => files.setCaption(caption)}
      readonly={isSending}
      aria-label={t(hasRows ? "attach-caption" : "composer-label")}
      placeholder={t(hasRows ? "attach-caption" : "composer-label")}
      aria-describedby={isChooserShown ? "attach-to" : undefined}
      onkeydown={(event) => isSendKey(event) && send(event)}
      onpaste={handlePaste}
      data-max-bytes={DRAFT_BYTES_MAX}
      data-testid="caption"></textarea>
    <button type="button" class="button" disabled={isSending} onclick={() => files.close()} data-testid="attach-cancel">
      {t("cancel")}
    </button>
    <button type="submit" class="button primary" disabled={!canSend} data-testid="attach-send">
      {isSending ? t("attach-preparing") : t("send")}
    </button>
  </form>
</Dialog>

<style>
  /* A long list scrolls by itself, so that the choices and hints below it stay in sight. */
  ul {
    position: relative;
    max-height: max(17rem, 38vh);
    margin: -0.375rem;
    padding: 0.375rem;
    overflow: auto;
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.625rem;
  }

  .reply {
    display: flex;
  }

  .more {
    border-radius: var(--radius-small);
  }

  .over {
    outline: 0.125rem dashed var(--accent);
    outline-offset: 0.25rem;
  }

  .failure,
  .to {
    width: 100%;
  }

  .total {
    margin-inline-start: auto;
  }

  textarea {
    resize: none;
  }

  /* In a low window, the caption and the buttons would cover everything else. */
  @media (max-height: 30rem) {
    form.actions {
      position: static;
    }
  }
</style>
