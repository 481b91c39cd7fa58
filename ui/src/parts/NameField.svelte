<!-- A field for a name, with a hint that gives way to what is wrong with it. -->
<script lang="ts">
  import { nameProblem } from "../name_problem";

  interface Props {
    value: string;
    label: string;
    hint: string;
    testid: string;
    /** Whether it may stay empty. */
    isOptional?: boolean;
    field?: HTMLInputElement | undefined;
    onkeydown?: (event: KeyboardEvent) => void;
  }
  let {
    value = $bindable(),
    field = $bindable(),
    label,
    hint,
    testid,
    isOptional = false,
    onkeydown,
  }: Props = $props();

  const id = $props.id();
  const problem = $derived(isOptional && value === "" ? null : nameProblem(value));
</script>

<label class="field">
  <span>{label}</span>
  <input
    class="input"
    bind:value
    bind:this={field}
    {onkeydown}
    autocomplete="off"
    spellcheck="false"
    aria-invalid={problem !== null}
    aria-describedby={id}
    data-testid={testid}
  />
  <span class={["hint", { problem: problem !== null }]} {id} aria-live="polite">{problem ?? hint}</span>
</label>

<style>
  input {
    max-width: 26rem;
  }

  .problem {
    color: var(--bad);
    font-weight: 550;
  }
</style>
