<!-- Tests every relay of a group when it appears, and says who could still talk if one went off. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError, GroupDiagnosis } from "../../bindings";
  import { useDesk } from "../../desk";
  import { causeCommands, causeTrouble } from "../../relay_test";
  import { namesArgs, outageSentences, reachSentence, relayName } from "../../relays/words";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CauseCommands from "../CauseCommands.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Waiting from "../Waiting.svelte";

  interface Props {
    group: string;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  let diagnosis = $state.raw<GroupDiagnosis | null>(null);
  let failure = $state.raw<AppError | null>(null);

  onMount(async () => {
    failure = await attempt(async () => {
      diagnosis = await desk.api.diagnoseGroup({ group });
    });
  });

  /** The result is below the steps of the main relay's test, which may fill the panel. */
  function showWarning(result: HTMLElement): void {
    result.querySelector(".caution")?.scrollIntoView({ block: "nearest" });
  }
</script>

{#if failure}
  <ErrorText error={failure} />
{:else if diagnosis === null}
  <Waiting text={t("diagnosis-running")} />
{:else}
  <div class="stack" role="status" data-testid="group-diagnosis" {@attach showWarning}>
    <h4>{t("diagnosis-title")}</h4>
    {#each diagnosis.outages as outage, index (index)}
      {#if outage.cutOff.length > 0 || outage.talking.length > 1}
        <div class="caution" data-testid="outage-warning">
          <Icon name="flag" />
          <p>{outageSentences(outage)}</p>
        </div>
      {:else}
        <p class="hint">{outageSentences(outage)}</p>
      {/if}
    {/each}
    <ul>
      {#each diagnosis.relays as tested (tested.relay.key)}
        {const { relay, cause } = $derived(tested)}
        {const owner = $derived(relay.kind === "member" ? relay.name : null)}
        {const trouble = $derived(cause === null ? null : causeTrouble(cause, owner))}
        <li>
          <p><bdi class="label">{relayName(relay)}</bdi></p>
          <p class="hint">{reachSentence(tested)}</p>
          {#if trouble}<p class="cause">{trouble.why}. {trouble.action}</p>{/if}
          <CauseCommands commands={causeCommands(cause, owner)} />
        </li>
      {/each}
    </ul>
    {#if diagnosis.silent.length > 0}<p class="hint">{t("diagnosis-silent", namesArgs(diagnosis.silent))}</p>{/if}
  </div>
{/if}

<style>
  h4 {
    margin: 0;
    font-size: inherit;
    font-weight: 600;
  }

  li {
    padding-block: 0.375rem;
    border-top: 1px solid var(--line);
  }

  .caution {
    scroll-margin-block: 0.75rem;
  }

  .cause {
    font-size: 0.875rem;
  }
</style>
