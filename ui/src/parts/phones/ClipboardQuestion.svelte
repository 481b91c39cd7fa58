<!-- Asks again whose messages are copied to the clipboard, after a permission by name may have fitted two phones. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();

  async function choose(): Promise<void> {
    desk.go({ at: "settings" });
    await tick();
    document.getElementById("clipboard-senders")?.scrollIntoView();
  }

  async function dismiss(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.dismissClipboardQuestion({ group: group.id }));
  }
</script>

{#if group.clipboardAsksAgain}
  <div class="notice" data-testid="clipboard-question">
    <p>{t("clipboard-asks-again")}</p>
    <button type="button" class="button small" onclick={choose} data-testid="clipboard-choose">
      {t("clipboard-asks-again.choose")}
    </button>
    <button type="button" class="button small quiet" onclick={dismiss} data-testid="clipboard-none">
      {t("clipboard-asks-again.none")}
    </button>
  </div>
{/if}

<style>
  .notice {
    flex-wrap: wrap;
    justify-content: end;
    gap: 0.25rem 0.5rem;
    margin-top: 0.5rem;
  }

  p {
    flex: 1 1 16rem;
  }
</style>
