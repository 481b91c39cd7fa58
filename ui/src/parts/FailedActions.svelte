<!-- What can be done about a message that failed: send it again, take its text, delete it.
     Each button says which message it is for. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { MessageView } from "../bindings/MessageView";
  import { plainText } from "../content";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import DeleteMessage from "./DeleteMessage.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: string;
    message: MessageView;
    ondeleted?: () => void;
  }
  const { group, message, ondeleted }: Props = $props();

  const NAMED_SIGNS = 40;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let deleting = $state(false);
  const fullText = $derived(plainText(message));
  const text = $derived([...(fullText ?? "")].slice(0, NAMED_SIGNS).join(""));

  async function retry(): Promise<void> {
    failure = await attempt(() => desk.api.retryMessage({ group, id: message.id }));
    if (failure === null) desk.say(t("message-retried"));
  }

  async function copy(): Promise<void> {
    failure = await attempt(() => desk.api.copyText({ text: fullText ?? "" }));
    if (failure === null) desk.say(t("copied"));
  }
</script>

<div class="row">
  <button type="button" class="button small" onclick={retry} aria-label={t("message-retry-of", { text })} data-testid="retry"><Icon name="retry" size="small" />{t("message-retry")}</button>
  {#if fullText !== null}
    <button type="button" class="button small" onclick={copy} aria-label={t("message-copy-of", { text })} data-testid="copy-message"><Icon name="copy" size="small" />{t("message-copy")}</button>
  {/if}
  <button type="button" class="button small" onclick={() => (deleting = true)} aria-label={t("message-delete-of", { text })} data-testid="delete-message"><Icon name="trash" size="small" />{t("message-delete")}</button>
</div>
{#if failure}<ErrorText error={failure} />{/if}
{#if deleting}<DeleteMessage {group} {message} {ondeleted} onclose={() => (deleting = false)} />{/if}

<style>
  .row {
    margin: 0.375rem 0 0.25rem;
    justify-content: end;
  }
</style>
