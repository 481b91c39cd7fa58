<!-- Asks a profile once whether to keep each file only once, when that would free much space. -->
<script lang="ts">
  import { useDesk } from "../../desk";
  import { keepOnceOffer } from "../../files/keep_once";
  import { attempt } from "../../state.svelte";
  import { formatBytes, t } from "../../text";

  interface Props {
    onanswered: () => void;
  }
  const { onanswered }: Props = $props();

  const desk = useDesk();
  const bytes = $derived(keepOnceOffer(desk.view));

  async function answer(on: boolean): Promise<void> {
    onanswered();
    desk.trouble = await attempt(async () => {
      await desk.api.setKeepOnce({ on });
      if (on) await desk.api.dropDueCopies();
    });
  }
</script>

{#if bytes !== null}
  <div class="notice" data-testid="keep-once-question">
    <div class="words">
      <p class="label">{t("keep-once.question", { size: formatBytes(bytes) })}</p>
      <p class="hint">{t("keep-once.about")} {t("keep-once.warning")}</p>
    </div>
    <div class="row">
      <button type="button" class="button small" onclick={() => answer(false)} data-testid="keep-once-no">
        {t("keep-once.no")}
      </button>
      <button type="button" class="button small primary" onclick={() => answer(true)} data-testid="keep-once-yes">
        {t("keep-once")}
      </button>
    </div>
  </div>
{/if}

<style>
  .notice {
    flex-wrap: wrap;
    justify-content: end;
    margin-top: 0.5rem;
    padding-block: 0.625rem;
  }

  .words {
    flex: 1 1 26rem;
  }
</style>
