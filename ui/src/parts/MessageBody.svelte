<!-- The body of a message, with one branch for each kind. -->
<script lang="ts">
  import type { MessageView } from "../bindings/MessageView";
  import { t } from "../text";
  import FileBody from "./files/FileBody.svelte";
  import MessageText from "./MessageText.svelte";

  interface Props {
    group: string;
    message: MessageView;
  }
  const { group, message }: Props = $props();

  /** The exhaustiveness check: a kind without a branch reaches this call and fails to type-check. */
  function placeholder(_kind: "unknown"): string {
    return t("message-unknown");
  }
</script>

{#if message.kind === "text"}
  <MessageText text={message.text} />
{:else if message.kind === "files"}
  <FileBody {group} {message} />
{:else}
  <p class="unknown">{placeholder(message.kind)}</p>
{/if}

<style>
  .unknown {
    color: var(--ink-soft);
    font-style: italic;
  }
</style>
