<!-- All about a message: where it is, recipient by recipient, who reacted, and when it goes. -->
<script lang="ts">
  import { namesText } from "../addressing/audience";
  import type { MessageView } from "../bindings/MessageView";
  import { plainText } from "../content";
  import { deliveryOf, failureAction, recipientStage, recipientSummary, rejectionActions, stateOrder, waitingHere } from "../delivery";
  import { isFileMessage } from "../files/offer";
  import { cleanName } from "../names";
  import { formatDate, formatList, formatMoment, formatShort, t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import Dialog from "./Dialog.svelte";
  import FailedActions from "./FailedActions.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: string;
    message: MessageView;
    onclose: () => void;
  }
  const { group, message, onclose }: Props = $props();

  const text = $derived(plainText(message));
  const delivery = $derived(deliveryOf(message));
  const recipients = $derived(
    [...(delivery?.recipients ?? [])].sort((one, other) => stateOrder.indexOf(recipientStage(one)) - stateOrder.indexOf(recipientStage(other))),
  );
  const unconfirmed = $derived(recipients.filter((one) => recipientStage(one) === "onRelay"));
  const here = $derived(delivery === null ? [] : waitingHere(delivery).map(({ name }) => cleanName(name)));
  const silent = $derived(unconfirmed.filter((one) => !one.isAwaited).map(({ name }) => cleanName(name)));
</script>

<Dialog title={t("detail-title")} {onclose} testid="message-detail">
  <p class="hint">{t("detail-written", { moment: formatMoment(message.sentAtMs) })}</p>
  {#if message.addressed}<p>{t("to-names", { names: namesText(message.addressed.to) })}</p>{/if}
  {#if message.passedOnBy !== null}<p>{t("detail-passed-on", { name: cleanName(message.passedOnBy) })}</p>{/if}
  {#if message.disappearsAtMs !== null}<p>{t("message-disappears", { moment: formatMoment(message.disappearsAtMs) })}</p>{/if}
  {#if delivery !== null && recipients.length === 0}
    <p>{t(message.addressed ? "to-here" : "detail-nobody")}</p>
  {:else if delivery !== null}
    <ul data-testid="recipients">
      {#each recipients as recipient, index (index)}
        {const stage = $derived(recipientStage(recipient))}
        {const atMs = $derived(recipient.readAtMs ?? recipient.deliveredAtMs)}
        <li class={[stage, { rejected: recipient.rejection !== null }]} data-state={stage}>
          <bdi>{cleanName(recipient.name)}</bdi>
          <span><Icon name={recipient.rejection === null ? stage : "waiting"} size="small" />{recipientSummary(recipient, isFileMessage(message))}{#if atMs !== null}&nbsp;· {formatShort(atMs)}{/if}</span>
        </li>
      {/each}
    </ul>
  {/if}
  {#if here.length > 0}<p data-testid="waits-here">{t("detail-here", { names: formatList(here) })}</p>{/if}
  {#if delivery?.reason}
    <p class="action">{failureAction(delivery.reason)}</p>
  {/if}
  {#each delivery === null ? [] : rejectionActions(delivery) as action (action)}<p>{action}</p>{/each}
  {#if delivery?.keptUntilMs && isFileMessage(message)}
    <p>{t("detail-files-kept", { moment: formatMoment(message.expiresAtMs) })}</p>
  {:else if delivery?.keptUntilMs && unconfirmed.length > 0}
    <p>{t("detail-kept", { date: formatDate(delivery.keptUntilMs) })}</p>
  {/if}
  {#if silent.length > 0}<p class="hint" data-testid="no-receipts">{t("detail-no-receipt", { names: formatList(silent) })}</p>{/if}
  {#each message.reactions as { emoji, names } (emoji)}<p data-testid="reacted">{emoji} {formatList(names.map((name) => cleanName(name)))}</p>{/each}
  {#if delivery?.state === "failed" && delivery.reason !== "upload"}
    <FailedActions {group} {message} ondeleted={onclose} />
  {:else if text !== null}
    <div><CopyButton {text} label={t("message-copy")} small /></div>
  {/if}
</Dialog>

<style>
  ul {
    border-block: 1px solid var(--line);
  }

  li {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    gap: 0 1rem;
    padding: 0.5rem 0;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  bdi {
    font-weight: 550;
  }

  span {
    display: inline-flex;
    align-items: baseline;
    gap: 0.375rem;
    color: var(--ink-soft);
  }

  span > :global(svg) {
    align-self: center;
  }

  .delivered span,
  .read span {
    color: var(--good);
  }

  .rejected span {
    color: var(--caution);
    font-weight: 600;
  }

  .failed span {
    color: var(--bad);
    font-weight: 600;
  }
</style>
