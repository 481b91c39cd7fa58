<!-- One setting that is typed and saved, with the reason below it if that fails. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";

  interface Props {
    label: string;
    hint: string;
    /** The setting's value; empty if it has none. */
    saved: string;
    /** The label of the button that resets it; null for no button. */
    reset: string | null;
    /** Saves a text, or resets the setting for null. */
    onsave: (text: string | null) => Promise<void>;
    /** A button that fills in the field. */
    suggestion?: { label: string; make: (typed: string) => string };
    placeholder?: string;
    isMultiline?: boolean;
    /** Whether the draft still waits for a confirmation. */
    isPending?: boolean;
    testid: string;
  }
  const { label, hint, saved, reset, onsave, suggestion, placeholder, isMultiline, isPending, testid }: Props =
    $props();

  const id = $props.id();
  // Every update of the app's state sets the props again. Only a new value may replace the draft.
  const value = $derived(saved);
  let typed = $derived(value);
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  let field: HTMLElement | undefined = $state();
  const attributes = $derived({
    class: "input",
    dir: "ltr",
    autocomplete: "off",
    spellcheck: false,
    placeholder,
    "aria-describedby": `${id}-hint`,
    "data-testid": testid,
  } as const);

  async function save(text: string | null): Promise<void> {
    // The button that has the focus is about to be disabled or removed.
    field?.focus();
    busy = true;
    failure = await attempt(() => onsave(text));
    busy = false;
    if (failure === null && !isPending) typed = value;
  }

  function submit(event: SubmitEvent): void {
    event.preventDefault();
    void save(typed.trim());
  }
</script>

<form class="stack" onsubmit={submit}>
  <label class="field">
    <span>{label}</span>
    {#if isMultiline}
      <textarea {...attributes} rows="5" bind:this={field} bind:value={typed}></textarea>
    {:else}
      <input {...attributes} bind:this={field} bind:value={typed} />
    {/if}
  </label>
  <p class="hint" id="{id}-hint">{hint}</p>
  {#if failure}<ErrorText error={failure} />{/if}
  <div class="row">
    <button type="submit" class="button small" disabled={busy || typed.trim() === value} data-testid="{testid}-save">
      {t("save")}
    </button>
    {#if suggestion}
      <button
        type="button"
        class="button small"
        onclick={() => (typed = suggestion.make(typed))}
        data-testid="{testid}-suggest"
      >
        {suggestion.label}
      </button>
    {/if}
    {#if reset !== null}
      <button
        type="button"
        class="button small"
        disabled={busy}
        onclick={() => save(null)}
        data-testid="{testid}-reset"
      >
        {reset}
      </button>
    {/if}
  </div>
</form>

<style>
  form {
    gap: 0.5rem;
  }
</style>
