<!-- Brings a backup back, after saying what that means for the keys: the file first, then its
     passphrase. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import DataDialog from "./DataDialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import PassphraseForm from "./PassphraseForm.svelte";

  interface Props {
    onclose: () => void;
    /** Given what came back, in words. */
    onrestored: (what: string) => void;
  }
  const { onclose, onrestored }: Props = $props();

  const desk = useDesk();
  let chosen = $state<string | null>(null);
  /** What was wrong with one file is not said of the next, which may have its name. */
  let choices = $state(0);
  let isCancelled = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function choose(): Promise<void> {
    failure = await attempt(async () => {
      const { name } = await desk.api.chooseBackup();
      if (name === null) return;
      chosen = name;
      choices += 1;
    });
  }

  async function restore(passphrase: string): Promise<void> {
    // The first screen goes with the first group, and this dialog with it.
    const told = onrestored;
    isCancelled = false;
    const { isDone, groups, messages, phones } = await desk.api.restoreBackup({ passphrase });
    isCancelled = !isDone;
    if (!isDone) return;
    const done = t("restore-done", { groups: t("backup-groups", { count: groups }), messages: t("backup-messages", { count: messages }) });
    const names = phones.map((name) => cleanName(name)).join(", ");
    told(names === "" ? done : `${done} ${t("restore-phones", { names })}`);
  }
</script>

<DataDialog title={t("restore-title")} kind="restore" working={t("restore-working")} {onclose} testid="restore-dialog">
  <p>{t("restore-does")}</p>
  <p>{t("restore-keys")}</p>
  {#if failure}<ErrorText error={failure} />{/if}
  {#if chosen !== null}
    <div class="field">
      <span>{t("restore-chosen")}</span>
      <code class="mono" data-testid="backup-name"><bdi>{chosen}</bdi></code>
    </div>
  {/if}
  <div>
    <button type="button" class={["button", { primary: chosen === null }]} onclick={choose} data-testid="choose-backup">
      {chosen === null ? t("restore-choose") : t("restore-choose-other")}
    </button>
  </div>
  {#if isCancelled}<p class="notice" role="status" data-testid="restore-cancelled">{t("restore-cancelled")}</p>{/if}
  {#if chosen !== null}{#key choices}<PassphraseForm action={t("restore-go")} onsubmit={restore} />{/key}{/if}
</DataDialog>

<style>
  code {
    word-break: break-all;
  }
</style>
