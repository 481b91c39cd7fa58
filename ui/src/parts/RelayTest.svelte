<!-- Tests a relay in named steps, each with its time and its own error. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { RelayTestState } from "../bindings/RelayTestState";
  import type { TestRelay } from "../bindings/TestRelay";
  import { useDesk } from "../desk";
  import { causeCommands, stepName, stepResult, stepTrouble, testAdvice, testSummary } from "../relay_test";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import CauseCommands from "./CauseCommands.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon, { type IconName } from "./Icon.svelte";

  interface Props {
    of: TestRelay;
    disabled?: boolean;
    onstart?: () => void;
  }
  const { of, disabled = false, onstart }: Props = $props();

  const signs: Record<RelayTestState, IconName> = { failed: "failed", ok: "check", running: "sending", skipped: "skipped", waiting: "waiting" };
  const desk = useDesk();
  let run = $state<number | null>(null);
  let asked = $state(false);
  let failure = $state.raw<AppError | null>(null);
  const owner = $derived(of.kind === "group" ? (desk.group(of.group)?.relayOwner ?? null) : null);
  const test = $derived(desk.relayTest !== null && desk.relayTest.run === run ? desk.relayTest : null);
  /** The app tells of the latest test only: nothing more is heard of this one. */
  const isOvertaken = $derived(run !== null && (desk.relayTest?.run ?? 0) > run);
  const isRunning = $derived(asked || (run !== null && !isOvertaken && !(test?.done ?? false)));

  async function start(): Promise<void> {
    onstart?.();
    asked = true;
    run = null;
    failure = await attempt(async () => {
      run = (await desk.api.testRelay(of)).run;
    });
    asked = false;
  }

  /** Of a test that failed, the step says more than the verdict. */
  function showOutcome(verdict: HTMLElement): void {
    const failed = verdict.previousElementSibling?.querySelector(".failed");
    (test?.obstacle ? verdict : (failed ?? verdict)).scrollIntoView({ block: "nearest" });
  }

  $effect(() => {
    if (test?.done) desk.say(testSummary(test));
  });
</script>

<div>
  <button type="button" class="button wide" onclick={start} disabled={disabled || isRunning} data-testid="test-relay">
    <Icon name="retry" />{isRunning ? t("test-running-all") : t("test-relay")}
  </button>
</div>
{#if failure}<ErrorText error={failure} />{/if}
{#if test !== null}
  <ol data-testid="test-steps" aria-label={t("test-relay")}>
    {#each test.steps as step (step.name)}
      <!-- An obstacle explains a failed step better than the step's own guess. -->
      {const trouble = $derived(test.obstacle === null ? stepTrouble(step, owner) : null)}
      {const commands = $derived(test.obstacle === null ? causeCommands(step.cause, owner) : [])}
      <li class={step.state} data-step={step.name} data-state={step.state}>
        <Icon name={signs[step.state]} size="small" />
        <span class="name">{stepName(step)}</span>
        <span class="result">{stepResult(step)}</span>
        {#if trouble}<p data-testid="test-cause" data-cause={step.cause?.code}>{trouble.why}. {trouble.action}</p>{/if}
        <CauseCommands {commands} />
      </li>
    {/each}
  </ol>
  {#if test.done}
    {const advice = $derived(testAdvice(test))}
    <div class={["verdict", { obstructed: test.obstacle !== null || test.outsideFailure !== null || test.fullInboxes > 0 }]} {@attach showOutcome} data-testid="test-verdict">
      <p class="sum">{testSummary(test)}</p>
      {#if advice !== null}<p class="hint">{advice}</p>{/if}
    </div>
  {/if}
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: auto minmax(7rem, 1fr) auto;
    align-items: baseline;
    gap: 0.125rem 0.5rem;
    padding: 0.375rem 0;
    font-variant-numeric: tabular-nums;
  }

  li + li {
    border-top: 1px solid var(--line);
  }

  li > :global(svg) {
    align-self: start;
    margin-top: 0.25rem;
  }

  .result {
    color: var(--ink-soft);
    font-size: 0.875rem;
    text-align: end;
  }

  li p,
  li > :global(details) {
    grid-column: 2 / -1;
    font-size: 0.875rem;
  }

  .ok > :global(svg) {
    color: var(--good);
  }

  .failed > :global(svg),
  .failed .name,
  .failed .result {
    color: var(--bad);
    font-weight: 600;
  }

  .waiting,
  .skipped {
    color: var(--ink-soft);
  }

  .verdict {
    scroll-margin-block: 0.75rem;
  }

  .obstructed .sum {
    color: var(--caution);
  }

  .sum {
    font-weight: 600;
  }
</style>
