<!-- The admitting side: the code, what it is good for, and who has asked to join. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import Countdown from "./Countdown.svelte";
  import Empty from "./Empty.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import JoinRequests from "./JoinRequests.svelte";
  import QrCard from "./QrCard.svelte";
  import Steps from "./Steps.svelte";
  import Waiting from "./Waiting.svelte";
  import ReadOut from "./codes/ReadOut.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const closedKeys = { accepted: "code-closed-accepted", cancelled: "code-closed-cancelled", expired: "code-closed-expired" } as const;
  const staleKeys = { accepted: "request-stale-accepted", closed: "request-stale-closed" } as const;
  const steps = [
    { picture: "join" as const, text: t("pair-how-open") },
    { picture: "give" as const, text: t("pair-how-give") },
    { picture: "compare" as const, text: t("pair-how-compare") },
  ];
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let asked = $state(false);
  /** Whether a code was seen here: only then can one have closed. */
  let wasShown = $state(false);

  // The first code comes by itself; after one has closed, the next one is asked for.
  $effect(() => {
    if (group.pairing !== null) wasShown = true;
    if (asked || wasShown) return;
    asked = true;
    void show();
  });

  async function show(): Promise<void> {
    failure = await attempt(() => desk.api.startPairing(group.id));
  }

  async function saveImage(): Promise<void> {
    let isSaved = false;
    failure = await attempt(async () => {
      isSaved = (await desk.api.saveQrImage(group.id)).saved;
    });
    if (isSaved) desk.say(t("code-saved"));
  }

  async function close(): Promise<void> {
    failure = await attempt(() => desk.api.cancelPairing(group.id));
  }
</script>

<div class="stack">
  {#if failure}<ErrorText error={failure} />{/if}
  {#if group.staleRequest}
    <div class="caution" role="status" data-testid="stale-request">
      <Icon name="flag" />
      <p>{t(staleKeys[group.staleRequest.spent], { name: cleanName(group.staleRequest.name) })}</p>
    </div>
  {/if}
  {#if group.pairing}
    <div class="code-and-text">
      <div class="stack">
        <QrCard svg={group.pairing.qrSvg} />
        <div><button type="button" class="button small" onclick={saveImage} data-testid="save-code"><Icon name="picture" />{t("code-save")}</button></div>
      </div>
      <div class="stack">
        {#if group.pairing.requests.length === 0}<Steps label={t("pair-how")} {steps} isColumn />{/if}
        <Countdown untilMs={group.pairing.expiresAtMs} />
        <label class="field">
          <span>{t("code-link")}</span>
          <input class="input mono" readonly value={group.pairing.link} data-testid="invitation-link" onfocus={(event) => event.currentTarget.select()} />
        </label>
        <div><CopyButton text={group.pairing.link} label={t("code-copy")} testid="copy-link" small /></div>
        <p class="hint">{t("code-anyone")} <button type="button" class="link" onclick={close} data-testid="close-code">{t("code-close")}</button></p>
      </div>
    </div>
    <ReadOut {group} />
    <JoinRequests group={group.id} requests={group.pairing.requests} />
  {:else if wasShown && group.pairingClosed}
    <div class="card" role="status">
      <Empty picture={group.pairingClosed === "accepted" ? "open" : "closed"} title={t(closedKeys[group.pairingClosed])} about={t("code-closed-why")}>
        <button type="button" class="button primary" onclick={show} data-testid="new-code">{t("code-new")}</button>
      </Empty>
    </div>
  {:else if failure}
    <div><button type="button" class="button" onclick={show} data-testid="new-code">{t("try-again")}</button></div>
  {:else}
    <Waiting text={t("code-preparing")} />
  {/if}
</div>

<style>
  input {
    text-overflow: ellipsis;
  }
</style>
