<!-- Above the composer: the message that it replies to or edits. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { plainText } from "../../content";
  import { keepersWarning } from "../../conversation/changes";
  import type { Target } from "../../conversation/composing.svelte";
  import { isWrittenHere, senderName } from "../../authors";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";
  import Excerpt from "./Excerpt.svelte";

  interface Props {
    group: GroupView;
    target: Target;
    oncancel: () => void;
  }
  const { group, target, oncancel }: Props = $props();

  const EXCERPT_LENGTH = 300;
  const { message, edit } = $derived(target);
  const reply = $derived(
    isWrittenHere(message) ? t("composer-reply-own") : t("composer-reply", { name: senderName(message) }),
  );
  const warning = $derived(edit === null ? null : keepersWarning(group, "edit"));
</script>

<div class="target" data-testid={edit === null ? "replying" : "editing"}>
  <div id="composer-target">
    <Icon name={edit === null ? "reply" : "pen"} />
    <Excerpt
      title={edit === null ? reply : t("composer-edit")}
      text={plainText(message)?.slice(0, EXCERPT_LENGTH) ?? t("message-unknown")}
      passedOnBy={message.passedOnBy}
    />
  </div>
  <button
    type="button"
    class="icon-button"
    aria-label={t("cancel")}
    title={t("cancel")}
    onclick={oncancel}
    data-testid="cancel-target"
  >
    <Icon name="close" />
  </button>
</div>
{#if warning !== null}<p class="hint" role="status" data-testid="keepers">{warning}</p>{/if}

<style>
  div {
    display: flex;
    align-items: center;
    gap: 0.625rem;
    min-width: 0;
  }

  .target {
    padding-block: 0.25rem;
    padding-inline: 0.75rem 0.125rem;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--sheet);
    color: var(--ink-soft);
  }

  #composer-target {
    flex: 1;
  }

  .hint {
    color: var(--caution);
  }
</style>
