<!-- Says that a saved copy doesn't disappear with its message, before it is made. -->
<script lang="ts">
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";

  interface Props {
    answer: (isWanted: boolean) => void;
  }
  const { answer }: Props = $props();
</script>

<Dialog title={t("keep-copy")} onclose={() => answer(false)} testid="keep-copy">
  <p>{t("keep-copy.about")}</p>
  <div class="actions">
    <button type="button" class="button" onclick={() => answer(false)} data-testid="keep-copy-cancel">
      {t("cancel")}
    </button>
    <button type="button" class="button primary" onclick={() => answer(true)} data-testid="keep-copy-go">
      {t("keep-copy.confirm")}
    </button>
  </div>
</Dialog>
