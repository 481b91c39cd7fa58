<!-- Chooses after what time a group's new messages disappear. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError, GroupView } from "../../bindings";
  import { keepersWarning } from "../../conversation/changes";
  import { timerChoices, timerText } from "../../conversation/timer";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
    onclose: () => void;
  }
  const { group, onclose }: Props = $props();

  const desk = useDesk();
  const name = $props.id();
  let chosen = $state(untrack(() => group.timerSeconds));
  let failure = $state.raw<AppError | null>(null);
  const choices = timerChoices(untrack(() => chosen));
  const warning = $derived(keepersWarning(group, "timer"));

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    failure =
      chosen === group.timerSeconds
        ? null
        : await attempt(() => desk.api.setTimer({ group: group.id, seconds: chosen }));
    if (failure === null) onclose();
  }
</script>

<Dialog title={t("timer-title")} {onclose} testid="timer-dialog">
  <form onsubmit={save}>
    <p>{t("timer-about")}</p>
    {#if warning !== null}<div class="caution" data-testid="keepers">
        <Icon name="failed" />
        <p>{warning}</p>
      </div>{/if}
    <fieldset>
      <legend class="visually-hidden">{t("timer-title")}</legend>
      {#each choices as seconds (seconds)}
        <label class="check">
          <input
            type="radio"
            {name}
            checked={chosen === seconds}
            onchange={() => (chosen = seconds)}
            data-testid="timer-{seconds ?? 'off'}"
          /><span>{timerText(seconds)}</span>
        </label>
      {/each}
    </fieldset>
    <p class="hint">{t("timer-limits")}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="actions">
      <button type="button" class="button" onclick={onclose}>{t("cancel")}</button>
      <button type="submit" class="button primary" data-testid="save-timer">{t("save")}</button>
    </div>
  </form>
</Dialog>

<style>
  form {
    display: flex;
    flex-direction: column;
    gap: 1rem;
  }

  fieldset {
    columns: 2;
  }

  label {
    padding-block: 0.25rem;
    break-inside: avoid;
  }
</style>
