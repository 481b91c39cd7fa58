<!-- The joining side after its code was read: compare four words, then wait. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { connectionMood, connectionSentence } from "../groups";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import Icon from "../parts/Icon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Picture from "../parts/Picture.svelte";
  import RelayTest from "../parts/RelayTest.svelte";
  import Waiting from "../parts/Waiting.svelte";
  import Words from "../parts/Words.svelte";

  interface Props {
    group: GroupView;
    /** Shows the other groups, where they don't stand beside it. */
    onback: (() => void) | undefined;
  }
  const { group, onback }: Props = $props();

  const waitKeys = {
    queued: "join-wait-relay",
    sending: "join-wait-sending",
    onRelay: "join-wait-accept",
    admitted: "join-wait-finish",
  } as const;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  const isConfirmed = $derived(group.join?.confirmed ?? false);
  const progress = $derived(group.join?.progress);
  const isRefused = $derived(progress === "refused");
  const isReached = $derived(connectionMood(group) === "good");

  async function run(work: () => Promise<void>): Promise<void> {
    busy = true;
    failure = await attempt(work);
    busy = false;
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title">
  <PageHead title={isRefused ? t("join-refused-title") : isConfirmed ? t("join-wait-title") : t("join-title")} {onback} />
  {#if failure}<ErrorText error={failure} />{/if}
  {#if group.join === null}
    <Waiting text={t("join-preparing")} />
  {:else if !isRefused}
    <div class="lead"><Picture name="compare" size={isConfirmed ? "small" : "big"} /><p>{isConfirmed ? t("join-wait-about") : t("join-about")}</p></div>
    <Words words={group.join.words} size={isConfirmed ? "small" : "big"} />
  {/if}
  {#if group.join !== null && !isConfirmed && !isRefused}
    <div class="row answers">
      <button type="button" class="button primary" disabled={busy} onclick={() => run(() => desk.api.wordsSame(group.id))} data-testid="words-same">
        {t("words-same")}
      </button>
      <button type="button" class="button" disabled={busy} onclick={() => run(() => desk.api.wordsDifferent(group.id))} data-testid="words-different">
        {t("words-different")}
      </button>
    </div>
    <p class="hint">{t("words-different-about")}</p>
  {/if}
  {#if isRefused}
    <div class="caution" role="status" data-testid="join-refused"><Icon name="failed" /><p>{t("join-wait-refused")}</p></div>
  {:else if isConfirmed && progress && progress !== "refused"}
    <Waiting text={t(waitKeys[progress])} />
  {/if}
  {#if !isReached}<p class="hint" role="status">{connectionSentence(group)}</p>{/if}
  {#if connectionMood(group) === "trouble"}<RelayTest of={{ kind: "group", group: group.id }} />{/if}
  <div class="end">
    <button type="button" class="button" class:quiet={!isRefused} class:primary={isRefused} disabled={busy} onclick={() => run(() => desk.api.cancelJoin(group.id))} data-testid="cancel-join">
      {t("join-cancel")}
    </button>
    {#if !isRefused}<span class="hint">{t("join-cancel-about")}</span>{/if}
  </div>
</main>

<style>
  .lead {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.75rem 1.25rem;
  }

  .lead p {
    flex: 1 1 16rem;
  }

  .answers .button {
    min-width: 8rem;
    min-height: 3rem;
    font-size: 1.0625rem;
  }

  .end {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.5rem;
    padding-top: 1rem;
    border-top: 1px solid var(--line);
  }

  .end .quiet {
    margin-inline-start: -0.5rem;
    padding-inline: 0.5rem;
  }
</style>
