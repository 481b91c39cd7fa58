<!-- The small print of a message: its time, and the signs for an edit, a timer and its delivery. -->
<script lang="ts">
  import { isWrittenHere } from "../../authors";
  import type { MessageView } from "../../bindings";
  import { clock } from "../../clock.svelte";
  import type { MessageActions } from "../../conversation/actions.svelte";
  import { deliveryOf } from "../../delivery";
  import { cleanName } from "../../names";
  import { formatList, formatMoment, formatTime, isoTime, t } from "../../text";
  import DeliveryState from "../DeliveryState.svelte";
  import Icon from "../Icon.svelte";
  import Tip from "./Tip.svelte";

  interface Props {
    message: MessageView;
    actions: MessageActions;
  }
  const { message, actions }: Props = $props();

  const LATE_MS = 10 * 60_000;

  const isOwn = $derived(isWrittenHere(message));
  const isLate = $derived(!message.own && Math.abs(message.storedAtMs - message.sentAtMs) > LATE_MS);
  // A phone's message has arrived here. Its way on to other computers matters only if there are any.
  // The same goes for a message to this computer's phones.
  const delivery = $derived(
    (isOwn && !message.addressed) || message.delivery?.state !== "kept" ? deliveryOf(message) : null,
  );
  // A member that has left doesn't matter for a message to the group, unless no recipient remains.
  const missed = $derived(message.delivery === null || message.addressed ? (message.withdrawn ?? []) : []);
  // Written anew when the computer comes into another time zone.
  const times = $derived.by(() => {
    void clock.zone;
    return {
      stored: formatTime(message.storedAtMs),
      full: formatMoment(message.storedAtMs),
      written: formatMoment(message.sentAtMs),
    };
  });
</script>

<footer class={{ end: isOwn }}>
  <time datetime={isoTime(message.storedAtMs)} title={times.full}>{times.stored}</time>
  {#if isLate}<span>{t("message-written", { moment: times.written })}</span>{/if}
  {#if message.edited}<span data-testid="edited">{t("message-edited")}</span>{/if}
  {#if message.passedOnBy !== null}
    <span class="sign" data-testid="passed-on">
      <Icon name="history" size="small" /><Tip text={t("message-passed-on", { name: cleanName(message.passedOnBy) })} />
    </span>
  {/if}
  {#if message.disappearsAtMs !== null}
    <span class="sign" data-testid="disappears">
      <Icon name="timer" size="small" /><Tip
        text={t("message-disappears", { moment: formatMoment(message.disappearsAtMs) })}
      />
    </span>
  {/if}
  {#if missed.length > 0}
    <span class="sign" data-testid="not-sent">
      <Icon name="failed" size="small" />{t("delivery-withdrawn", {
        names: formatList(missed.map(({ name }) => cleanName(name))),
      })}
    </span>
  {/if}
  {#if delivery}
    <DeliveryState
      {delivery}
      hasFiles={message.kind === "files"}
      storedAtMs={message.storedAtMs}
      onclick={() => (actions.dialog = { kind: "details", id: message.id })}
    />
  {/if}
</footer>

<style>
  footer {
    position: relative;
    min-height: 1.5rem;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.5rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
  }

  .end {
    justify-content: end;
  }

  .sign {
    display: flex;
  }
</style>
