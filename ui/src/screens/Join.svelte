<!-- The joining side after its code was read: compare four words, then wait. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { connectionMood, connectionSentence } from "../groups";
  import { rejectionAction, rejectionText } from "../rejections";
  import { standInArgs } from "../relays/words";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "../parts/ErrorText.svelte";
  import Icon from "../parts/Icon.svelte";
  import PageHead from "../parts/PageHead.svelte";
  import Picture from "../parts/Picture.svelte";
  import RelayTest from "../parts/RelayTest.svelte";
  import Switch from "../parts/Switch.svelte";
  import Waiting from "../parts/Waiting.svelte";
  import Words from "../parts/Words.svelte";
  import MatchButtons from "../parts/add_device/MatchButtons.svelte";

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
  const refusalKeys = { closed: "join-refused-closed", used: "join-refused-used", declined: "join-refused-declined" } as const;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  /** Empty until they are computed. */
  const words = $derived(group.join?.words ?? []);
  const isConfirmed = $derived(group.join?.confirmed ?? false);
  const progress = $derived(group.join?.progress);
  const isRefused = $derived(progress === "refused");
  const isComparing = $derived(words.length > 0 && !isConfirmed && !isRefused);
  const refusedKey = $derived(group.join?.refusal ? refusalKeys[group.join.refusal] : "join-refused-relay");
  const isReached = $derived(connectionMood(group) === "good");
  /** The request to join, while the relay rejects it. */
  const rejected = $derived(group.waiting.find(({ rejection }) => rejection !== null));
  const offer = $derived(desk.standInOffers.get(group.id));

  /** No port opens before the words match, and a relay that can't start doesn't stop the join. */
  async function confirm(): Promise<void> {
    const [id, on] = [group.id, offer?.on];
    if (on !== undefined) desk.trouble = await attempt(() => desk.api.setStandIn({ group: id, on }));
    await desk.api.wordsSame({ group: id });
  }

  async function run(work: () => Promise<void>): Promise<void> {
    busy = true;
    failure = await attempt(work);
    busy = false;
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title">
  <PageHead title={isRefused ? t(refusedKey) : isConfirmed ? t("join-wait-title") : t("join-title")} {onback} />
  {#if failure}<ErrorText error={failure} />{/if}
  {#if words.length === 0 && !isRefused}
    <Waiting text={t("join-preparing")} />
  {:else if !isRefused}
    <div class="lead"><Picture name="compare" size={isConfirmed ? "small" : "big"} /><p>{isConfirmed ? t("join-wait-about") : t("join-about")}</p></div>
    <Words {words} size={isConfirmed ? "small" : "big"} />
  {/if}
  {#if isComparing}
    <MatchButtons compared={words} disabled={busy} onanswer={(isMatch) => run(() => (isMatch ? confirm() : desk.api.wordsDifferent({ group: group.id })))} testids={["words-same", "words-different"]} />
    <p class="hint">{t("words-different-about")}</p>
  {/if}
  {#if isRefused}
    <div class="caution" role="status" data-testid="join-refused"><Icon name="failed" /><p>{t(`${refusedKey}.about`)}</p></div>
  {:else if rejected?.rejection}
    <div class="caution" role="status" data-testid="join-rejected">
      <Icon name="waiting" />
      <p><strong>{rejectionText(rejected.rejection, rejected.name)}</strong><br />{rejectionAction(rejected.rejection)}</p>
    </div>
  {:else if isConfirmed && progress && progress !== "refused"}
    <Waiting text={t(waitKeys[progress])} />
  {/if}
  {#if progress === "onRelay"}<p class="hint">{t("join-no-words")}</p>{/if}
  {#if isComparing && offer !== undefined}
    <Switch on={offer.on} label={t("stand-in", standInArgs(offer.host))} hint={t("stand-in.about")} disabled={busy}
      onchange={(on) => desk.standInOffers.set(group.id, { ...offer, on })} testid="join-stand-in" />
  {/if}
  {#if !isReached}<p class="hint" role="status">{connectionSentence(group)}</p>{/if}
  {#if connectionMood(group) === "trouble"}<RelayTest of={{ kind: "group", group: group.id }} />{/if}
  <div class="end">
    {#if group.status === "pendingJoin"}
      <button type="button" class={["button", { quiet: !isRefused, primary: isRefused }]} onclick={() => desk.go({ at: "join", group: group.id })} data-testid="enter-new-code">{t("join-new-code")}</button>
    {/if}
    <button type="button" class={["button", { quiet: !isRefused }]} disabled={busy} onclick={() => run(() => (progress === "admitted" ? desk.api.wordsDifferent({ group: group.id }) : desk.api.cancelJoin({ group: group.id })))} data-testid="cancel-join">
      {t("join-cancel")}
    </button>
  </div>
</main>

<style>
  /* With the switch, the page still fits the default window. */
  main {
    gap: 0.625rem;
  }

  .lead {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.75rem 1.25rem;
  }

  .lead p {
    flex: 1 1 16rem;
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
