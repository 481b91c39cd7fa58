<!-- Adds a server and prefers it, which moves the whole group there. -->
<script lang="ts">
  import { onMount, tick } from "svelte";
  import type { AppError } from "../../bindings";
  import { useDesk } from "../../desk";
  import { RelayForm } from "../../relay_form.svelte";
  import { t } from "../../text";
  import TokenField from "../access/TokenField.svelte";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";

  interface Props {
    group: string;
    onclose: () => void;
  }
  const { group, onclose }: Props = $props();

  const desk = useDesk();
  const form = new RelayForm("");
  let field: HTMLInputElement | undefined = $state();
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  onMount(() => void tick().then(() => field?.focus()));

  async function add(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const close = onclose;
    busy = true;
    failure = await form.submit(async (relay) => {
      if (relay.kind !== "address") return;
      await desk.api.addRelay({
        group,
        address: relay.address,
        accessToken: relay.accessToken ?? null,
        prefer: true,
      });
      desk.say(t("relays-add.done"));
      close();
    });
    busy = false;
  }
</script>

<Dialog title={t("relays-add")} {onclose} testid="add-server-dialog">
  <p>{t("relays-add.about")}</p>
  <form class="stack" onsubmit={add}>
    <label class="field">
      <span>{t("relay-address-label")}</span>
      <input
        class="input mono"
        bind:this={field}
        bind:value={form.address}
        dir="ltr"
        spellcheck="false"
        autocomplete="off"
        data-testid="relay-address"
      />
      <span class="hint">{t("relay-address-hint")}</span>
    </label>
    {#if form.token === null}
      <div>
        <button type="button" class="link" onclick={() => form.askForToken()} data-testid="have-token">
          {t("token-have")}
        </button>
      </div>
    {:else}
      <TokenField bind:value={form.token} bind:field={form.tokenField} isNeeded={form.isTokenNeeded} />
    {/if}
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="actions">
      <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
      <button type="submit" class="button primary" disabled={busy || !form.isComplete} data-testid="save-server">
        {t(busy ? "token-checking" : "relays-add.confirm")}
      </button>
    </div>
  </form>
</Dialog>
