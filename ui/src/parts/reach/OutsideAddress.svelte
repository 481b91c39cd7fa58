<!-- The name or address at which the user has made this computer's relay reachable from outside. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";

  const id = $props.id();
  const desk = useDesk();
  let stored = $state("");
  let typed = $state("");
  let failure = $state.raw<AppError | null>(null);
  let field: HTMLInputElement | undefined = $state();

  async function show(read: () => Promise<string | null>): Promise<void> {
    failure = await attempt(async () => {
      stored = (await read()) ?? "";
      typed = stored;
    });
  }

  onMount(() => show(desk.api.outsideAddress));

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    field?.focus();
    await show(() => desk.api.setOutsideAddress({ address: typed }));
  }
</script>

<form class="stack" onsubmit={submit}>
  <label class="field">
    <span>{t("outside-name")}</span>
    <input
      class="input"
      dir="ltr"
      autocomplete="off"
      spellcheck="false"
      aria-describedby="{id}-hint"
      bind:this={field}
      bind:value={typed}
      data-testid="outside-name"
    />
  </label>
  <p class="hint" id="{id}-hint" role="status" data-testid="outside-name-hint">
    {stored === "" ? t("outside-name.about") : t("outside-name.told", { address: stored })}
  </p>
  {#if failure}<ErrorText error={failure} />{/if}
  {#if typed.trim() !== stored}<div><button type="submit" class="button small">{t("save")}</button></div>{/if}
</form>
