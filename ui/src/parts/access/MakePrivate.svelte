<!-- Makes the relay on this computer private, with the choice to keep its recent devices. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";

  interface Props {
    onclose: () => void;
  }
  const { onclose }: Props = $props();

  const id = $props.id();
  const desk = useDesk();
  /** Null until it is known, so that nobody is shut out unasked. */
  let unknownDevices = $state<number | null>(null);
  let keepDevices = $state(true);
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  onMount(async () => {
    failure = await attempt(async () => {
      ({ unknownDevices } = await desk.api.relayUsers());
    });
  });

  async function save(): Promise<void> {
    const close = onclose;
    busy = true;
    failure = await attempt(() =>
      desk.api.setRelayPrivate({ isPrivate: true, keepDevices: keepDevices && Boolean(unknownDevices) }),
    );
    busy = false;
    if (failure !== null) return;
    desk.say(t("access-private-done"));
    close();
  }
</script>

<Dialog title={t("access-private-title")} {onclose} testid="make-private-dialog">
  <p>{t("access-private-does")}</p>
  {#if unknownDevices}
    <label class="check">
      <input type="checkbox" bind:checked={keepDevices} aria-describedby={id} data-testid="keep-devices" />
      <span>{t("access-keep", { count: unknownDevices })}</span>
    </label>
    <p class="hint" {id} aria-live="polite">{t(keepDevices ? "access-keep-about" : "access-keep-not")}</p>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
  <div class="actions">
    <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
    <button
      type="button"
      class="button primary"
      onclick={save}
      disabled={busy || unknownDevices === null}
      data-testid="confirm-private"
    >
      {t("access-private-do")}
    </button>
  </div>
</Dialog>
