<!-- The invitation of a group as a short code, which is asked for as soon as this is shown. -->
<script lang="ts" module>
  import { SvelteMap } from "svelte/reactivity";

  /** The web addresses of relays elsewhere from which a code came, for as long as the window
      lives. */
  const provenBefore = new SvelteMap<string, string>();
</script>

<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { GroupView } from "../../bindings/GroupView";
  import { clock } from "../../clock.svelte";
  import { isServedAt, patienceSentence, stepSentence } from "../../codes";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { invitationRelay } from "../../relays/list";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Waiting from "../Waiting.svelte";
  import SpokenCode from "../codes/SpokenCode.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state(false);
  const listed = $derived(invitationRelay(group));
  const isHere = $derived(listed === undefined ? group.relayIsHere : listed.kind === "thisComputer");
  const owner = $derived(listed === undefined ? group.relayOwner : listed.kind === "member" ? listed.name : null);
  /** Of this group at the relay that it uses now. */
  const place = $derived(`${group.id} ${listed?.key ?? group.relayHost}`);
  let address = $state(untrack(() => provenBefore.get(place) ?? ""));
  const given = $derived(desk.view?.codes.given ?? null);
  const code = $derived(given?.group === group.id ? given : null);
  const sentence = $derived(code === null ? null : stepSentence(code));
  const waitHint = $derived(code === null ? null : patienceSentence(code, clock.nowMs));
  /** The address that was typed for the code that is awaited, and the code before it. */
  let tried = $state.raw<{ place: string; address: string; before: string | null } | null>(null);
  const isUnreached = $derived([code?.failure, failure].some((one) => one?.code.startsWith("code-relay")));
  /** Whether the relay may be called otherwise: only one that isn't here. An address that does
      here may not do for whoever is told the code, so it can be changed still. */
  const mayName = $derived(!isHere && (isUnreached || tried !== null || provenBefore.has(place)));

  /** This computer also serves the code for a member's relay that doesn't announce itself. */
  const isCodeHere = $derived(isHere || (code !== null && isServedAt(code, desk.view?.relay.addresses ?? [])));
  /** What the other computer lists the relay as. */
  const computer = $derived(cleanName((isCodeHere ? desk.view?.deviceName : owner) ?? ""));

  if (untrack(() => code === null || code.step === "over")) void start();

  $effect(() => {
    if (sentence !== null)
      untrack(() => {
        desk.say(sentence);
      });
  });

  // The next code is asked for there, too, until another address is typed.
  $effect(() => {
    const shown = code?.code ?? null;
    if (tried !== null && tried.address !== "" && shown !== null && shown !== tried.before)
      provenBefore.set(tried.place, tried.address);
  });

  async function ask(relay: string | null): Promise<void> {
    busy = true;
    failure = await attempt(() => desk.api.startCode({ group: group.id, relay }));
    busy = false;
  }

  function start(): Promise<void> {
    tried = null;
    return ask(isHere ? null : (provenBefore.get(place) ?? null));
  }

  function startAt(event: SubmitEvent): void {
    event.preventDefault();
    const typed = address.trim();
    // Without one, the relay is looked for where it says itself, or where relays usually are.
    if (typed === "") provenBefore.delete(place);
    tried = { place, address: typed, before: code?.code ?? null };
    void ask(typed === "" ? null : typed);
  }
</script>

<section
  class="card stack read-out"
  aria-label={t("spoken-label")}
  data-testid="read-out"
  data-step={code?.step ?? "none"}
>
  {#if failure}<ErrorText error={failure} />{/if}
  {#if code?.failure}<ErrorText error={code.failure} />{/if}
  {#if code?.code && code.step === "waiting"}
    <SpokenCode {code} instruction={t("spoken-join")} {computer} />
  {:else if code?.step === "done"}
    <p class="done" role="status"><Icon name="check" />{sentence}</p>
  {:else if !failure && !code?.failure}
    <Waiting text={sentence ?? t("spoken-reaching")} />
  {/if}
  {#if waitHint}<p class="hint" role="status">{waitHint}</p>{/if}
  {#if failure !== null || waitHint !== null || code?.step === "over" || code?.step === "done"}
    <div>
      <button type="button" class="button" disabled={busy} onclick={start} data-testid="other-code">
        {t("code-new")}
      </button>
    </div>
  {/if}
  {#if mayName}
    <form class="stack" onsubmit={startAt}>
      <label class="field">
        <span>{t("spoken-relay-label")}</span>
        <input
          class="input mono"
          bind:value={address}
          spellcheck="false"
          autocomplete="off"
          autocapitalize="off"
          data-testid="web-address"
        />
        <span class="hint">{t("spoken-relay-hint")}</span>
      </label>
      <div>
        <button type="submit" class="button small" disabled={busy} data-testid="use-web-address">
          {t(address.trim() === "" ? "spoken-relay-usual" : "spoken-relay-again")}
        </button>
      </div>
    </form>
  {/if}
</section>

<style>
  .read-out {
    gap: 0.75rem;
  }

  .done {
    display: flex;
    gap: 0.5rem;
    color: var(--good);
    font-weight: 550;
  }
</style>
