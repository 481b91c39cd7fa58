<!-- A name, with a button that turns it into a field. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { nameProblem } from "../name_problem";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import NameField from "./NameField.svelte";

  interface Props {
    /** Names the controls for tests. */
    of: "group" | "device";
    /** What the field begins with. */
    name: string;
    /** The name as it is displayed. */
    shown: string;
    label: string;
    hint: string;
    /** The button's words; null if the name can't be changed. */
    action: string | null;
    rename: (name: string) => Promise<void>;
  }
  const { of, name, shown, label, hint, action, rename }: Props = $props();

  let typed = $state<string | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let field: HTMLInputElement | undefined = $state();
  let opener: HTMLButtonElement | undefined = $state();
  const problem = $derived(nameProblem(typed ?? ""));

  export async function edit(): Promise<void> {
    typed = name;
    await tick();
    field?.focus();
    field?.select();
  }

  async function end(): Promise<void> {
    typed = null;
    failure = null;
    await tick();
    opener?.focus();
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (problem !== null) return;
    failure = await attempt(() => rename(typed?.trim() ?? ""));
    if (failure === null) await end();
  }

  function handleKey(event: KeyboardEvent): void {
    if (event.key !== "Escape") return;
    event.preventDefault();
    void end();
  }
</script>

{#if typed === null}
  <div class="shown">
    <p><span class="hint">{label}</span><bdi>{shown}</bdi></p>
    {#if action !== null}
      <button
        type="button"
        class="icon-button"
        bind:this={opener}
        aria-label={action}
        title={action}
        onclick={edit}
        data-testid="rename-{of}"
      >
        <Icon name="pen" />
      </button>
    {/if}
  </div>
{:else}
  <form class="stack" onsubmit={save}>
    <NameField bind:value={typed} bind:field {label} {hint} onkeydown={handleKey} testid="{of}-name" />
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      <button type="submit" class="button primary" disabled={problem !== null} data-testid="save-{of}-name">
        {t("save")}
      </button>
      <button type="button" class="button" onclick={end}>{t("cancel")}</button>
    </div>
  </form>
{/if}

<style>
  .shown {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.5rem;
  }

  p {
    display: grid;
    font-weight: 600;
  }

  .hint {
    font-weight: 400;
  }
</style>
