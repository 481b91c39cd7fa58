<!-- Creates an access token for somebody else's group, and shows it this once. -->
<script lang="ts">
  import { onMount, tick } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { NewAccessToken } from "../../bindings/NewAccessToken";
  import { useDesk } from "../../desk";
  import { nameProblem } from "../../name_problem";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import NameField from "../NameField.svelte";

  interface Props {
    onclose: () => void;
  }
  const { onclose }: Props = $props();

  const desk = useDesk();
  const address = $derived(desk.view?.relay.addresses[0] ?? null);
  let name = $state("");
  let field: HTMLInputElement | undefined = $state();
  let created = $state.raw<NewAccessToken | null>(null);
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  onMount(() => void tick().then(() => field?.focus()));

  async function create(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    busy = true;
    failure = await attempt(async () => {
      created = await desk.api.allowGroup({ name: name.trim() });
    });
    busy = false;
    if (failure === null) desk.say(t("allow-once"));
    else field?.focus();
  }
</script>

<Dialog
  title={created === null ? t("allow-group") : t("allow-created", { name: cleanName(created.name) })}
  {onclose}
  isKept={created !== null}
  testid="allow-dialog"
>
  {#if created === null}
    <p>{t("allow-about")}</p>
    <form class="stack" onsubmit={create}>
      <NameField
        bind:value={name}
        bind:field
        label={t("allow-name")}
        hint={t("allow-name-hint")}
        isOptional
        testid="allow-name"
      />
      {#if failure}<ErrorText error={failure} />{/if}
      <div class="actions">
        <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
        <button
          type="submit"
          class="button primary"
          disabled={busy || nameProblem(name) !== null}
          data-testid="create-token"
        >
          {t("allow-create")}
        </button>
      </div>
    </form>
  {:else}
    <div class="caution">
      <Icon name="lock" />
      <p>{t("allow-once")}</p>
    </div>
    <section>
      <h3>{t("token-label")}</h3>
      <code class="mono" dir="ltr" data-testid="new-token">{created.accessToken}</code>
      <div {@attach (row) => row.querySelector("button")?.focus()}>
        <CopyButton text={created.accessToken} label={t("allow-copy")} testid="copy-token" small />
      </div>
    </section>
    <section>
      <h3>{t("relay-address-label")}</h3>
      {#if address === null}
        <p class="hint">{t("allow-no-address")}</p>
      {:else}
        <code class="mono" dir="ltr" data-testid="token-address">{address}</code>
        <div><CopyButton text={address} label={t("relay-copy")} testid="copy-token-address" small /></div>
      {/if}
    </section>
    <p>{t("allow-how")}</p>
    <div class="actions">
      <button type="button" class="button primary" onclick={onclose} data-testid="allow-done">{t("allow-done")}</button>
    </div>
  {/if}
</Dialog>

<style>
  section {
    display: grid;
    gap: 0.375rem;
  }

  h3 {
    font-size: 0.9375rem;
  }

  code {
    word-break: break-all;
    user-select: all;
  }
</style>
