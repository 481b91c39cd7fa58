<!-- Which earlier messages a device gets when it is admitted. -->
<script lang="ts">
  import type { HistoryChoice } from "../../bindings";
  import { t } from "../../text";

  interface Props {
    value: HistoryChoice;
    onchange: (value: HistoryChoice) => void;
  }
  const { value, onchange }: Props = $props();

  const name = $props.id();
  const choiceKeys: Record<HistoryChoice, string> = {
    none: "passing-none",
    month: "passing-month",
    all: "passing-all",
  };
</script>

<fieldset class="row">
  <legend class="label">{t("passing-label")}</legend>
  {#each ["none", "month", "all"] as const as choice (choice)}
    <label class="check">
      <input
        type="radio"
        {name}
        checked={value === choice}
        onchange={() => onchange(choice)}
        data-testid="history-{choice}"
      /><span>{t(choiceKeys[choice])}</span>
    </label>
  {/each}
</fieldset>

<style>
  fieldset {
    gap: 0.375rem 1.5rem;
  }

  legend {
    margin-bottom: 0.25rem;
    padding: 0;
  }
</style>
