<!-- Lists the profile's damaged files, and offers to continue without them. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { CheckedFile } from "../bindings/CheckedFile";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Dialog from "./Dialog.svelte";
  import ErrorText from "./ErrorText.svelte";

  interface Props {
    onclose: () => void;
  }
  const { onclose }: Props = $props();

  const desk = useDesk();
  let files = $state.raw<CheckedFile[]>([]);
  let busy = $state(true);
  let failure = $state.raw<AppError | null>(null);
  const isDamaged = $derived(files.some(({ state }) => state === "damaged"));

  async function check(setAside: boolean): Promise<void> {
    busy = true;
    failure = await attempt(async () => (files = await desk.api.checkProfile({ setAside })));
    busy = false;
  }

  onMount(() => void check(false));
</script>

<Dialog title={t("check-title")} {onclose} testid="check-dialog">
  <div class="stack">
    {#each files as file (file.path + file.state)}
      <p data-testid="checked-file" data-state={file.state}>
        <strong>{t("check-state", { state: file.state })}</strong>
        <bdi class="mono">{file.path}</bdi>
      </p>
    {/each}
    {#if failure}<ErrorText error={failure} />
    {:else}<p role="status" data-testid="check-result">
        {t(busy ? "check-working" : isDamaged ? "check-remedy" : "check-fine")}
      </p>{/if}
    <div class="row">
      {#if isDamaged}
        <button type="button" class="button" disabled={busy} onclick={() => check(true)} data-testid="check-set-aside">
          {t("check-set-aside")}
        </button>
      {/if}
      <button type="button" class="button" onclick={onclose}>{t("close")}</button>
    </div>
  </div>
</Dialog>

<style>
  .mono {
    display: block;
    overflow-wrap: anywhere;
  }
</style>
