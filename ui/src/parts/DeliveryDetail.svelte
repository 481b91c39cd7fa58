<!-- Where a message is, recipient by recipient, and what can't be known. -->
<script lang="ts">
  import type { MessageView } from "../bindings/MessageView";
  import { plainText } from "../content";
  import { failureAction, recipientSummary, rejectionActions, stateOrder } from "../delivery";
  import { isFileMessage } from "../files/offer";
  import { cleanName } from "../names";
  import { formatDate, formatMoment, t } from "../text";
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
  const delivery = $derived(message.delivery);
  const recipients = $derived(
    [...(delivery?.recipients ?? [])].sort((one, other) => stateOrder.indexOf(one.state) - stateOrder.indexOf(other.state)),
  );
</script>

<Dialog title={t("detail-title")} {onclose} testid="message-detail">
  <p class="hint">{t("detail-written", { moment: formatMoment(message.sentAtMs) })}</p>
  {#if recipients.length === 0}
    <p>{t("detail-nobody")}</p>
  {:else}
    <ul data-testid="recipients">
      {#each recipients as recipient, index (index)}
        <li class={recipient.state} class:rejected={recipient.rejection !== null} data-state={recipient.state}>
          <bdi>{cleanName(recipient.name)}</bdi>
          <span><Icon name={recipient.rejection === null ? recipient.state : "waiting"} size="small" />{recipientSummary(recipient)}</span>
        </li>
      {/each}
    </ul>
  {/if}
  {#if delivery?.reason}
    <p class="action">{failureAction(delivery.reason)}</p>
  {/if}
  {#each delivery === null ? [] : rejectionActions(delivery) as action (action)}<p>{action}</p>{/each}
  {#if delivery?.keptUntilMs && isFileMessage(message)}
    <p>{t("detail-files-kept", { moment: formatMoment(message.expiresAtMs) })}</p>
  {:else if delivery?.keptUntilMs}
    <p>{t("detail-kept", { date: formatDate(delivery.keptUntilMs) })}</p>
  {/if}
  <p class="hint">{t("detail-no-receipt")}</p>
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

  .onRelay span {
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
