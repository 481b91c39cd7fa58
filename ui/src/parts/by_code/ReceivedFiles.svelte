<!-- An offer of files: the answer to it, its progress, and what can be done with the result. -->
<script lang="ts">
  import type { AppError, CodeFiles, CodeView } from "../../bindings";
  import { hasEnded } from "../../by_code/status";
  import { useDesk } from "../../desk";
  import { checkOpened } from "../../files/actions";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import CodeFileCard from "./CodeFileCard.svelte";

  interface Props {
    code: CodeView;
    files: CodeFiles;
    /** Declines, cancels or dismisses it. */
    onend: () => void;
  }
  const { code, files, onend }: Props = $props();

  const { api } = useDesk();
  let failure = $state.raw<AppError | null>(null);

  /** Ignores the second click of a double click: a small file is saved by then, and Open has replaced Accept. */
  const run = (work: () => Promise<unknown>) => async (event: MouseEvent) => {
    if (event.detail <= 1) failure = await attempt(work);
  };
</script>

<CodeFileCard {code} {files} oncancel={onend}>
  {#if code.step === "arrived"}
    <p class="hint">{t("by-code-offered.about")}</p>
    <div class="row">
      <button
        type="button"
        class="button primary"
        onclick={run(() => api.acceptToDownloads())}
        data-testid="offer-accept"
      >
        {t("transfer-save")}
      </button>
      <button type="button" class="button" onclick={run(() => api.acceptToFolder())} data-testid="offer-accept-to">
        {t("by-code-save-to")}
      </button>
      <button type="button" class="button" onclick={onend} data-testid="offer-decline">{t("by-code-decline")}</button>
    </div>
  {:else if hasEnded(code)}
    <div class="row">
      {#if code.step === "done"}
        {#if files.isOpenable}
          <button
            type="button"
            class="button"
            onclick={run(() => api.openAccepted().then(checkOpened))}
            data-testid="file-launch"
          >
            <Icon name="open" />{t("transfer-open")}
          </button>
        {/if}
        <button type="button" class="button" onclick={run(() => api.showAccepted())} data-testid="file-show">
          <Icon name="folder" />{t("transfer-show")}
        </button>
      {/if}
      <button type="button" class="button" onclick={onend} data-testid="text-again">{t("by-code-again")}</button>
    </div>
  {:else}
    <p class="hint">{t("by-code-keep-open")}</p>
  {/if}
  {#if failure && !code.failure}<ErrorText error={failure} onclose={() => (failure = null)} />{/if}
</CodeFileCard>
