<!-- Gives an existing group an access token for its relay. -->
<script lang="ts">
  import { onMount, tick } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import TokenField from "./TokenField.svelte";

  interface Props {
    group: string;
    onclose: () => void;
  }
  const { group, onclose }: Props = $props();

  const desk = useDesk();
  let token = $state("");
  let field: HTMLInputElement | undefined = $state();
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  onMount(() => void tick().then(() => field?.focus()));

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const close = onclose;
    busy = true;
    failure = await attempt(() => desk.api.setAccessToken({ group, accessToken: token }));
    busy = false;
    if (failure !== null) return field?.focus();
    desk.say(t("token-saved"));
    close();
  }
</script>

<Dialog title={t("token-enter")} {onclose} testid="token-dialog">
  <p>{t("token-about")}</p>
  <form class="stack" onsubmit={save}>
    <TokenField bind:value={token} bind:field />
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="actions">
      <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
      <button type="submit" class="button primary" disabled={busy || token.trim() === ""} data-testid="save-token">
        {t(busy ? "token-checking" : "token-use")}
      </button>
    </div>
  </form>
</Dialog>
