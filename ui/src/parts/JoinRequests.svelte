<!-- Devices that ask to join: name, four words, and the two answers. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { HistoryChoice as Choice } from "../bindings/HistoryChoice";
  import type { JoinRequestView } from "../bindings/JoinRequestView";
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import HistoryChoice from "./add_device/HistoryChoice.svelte";
  import MatchButtons from "./add_device/MatchButtons.svelte";
  import Avatar from "./Avatar.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import Words from "./Words.svelte";

  interface Props {
    group: string;
    requests: JoinRequestView[];
  }
  const { group, requests }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let busy = $state<string | null>(null);
  let list: HTMLElement | undefined = $state();
  let known = 0;
  /** By request: which earlier messages it gets. */
  const histories = $state<Record<string, Choice>>({});
  const hasMessages = $derived(Boolean(desk.group(group)?.lastMessage));

  $effect(() => {
    const newest = requests.at(-1);
    // WebKit knows only in the next frame where it stands, once the code has moved.
    if (requests.length > known) requestAnimationFrame(() => list?.lastElementChild?.scrollIntoView({ block: "nearest" }));
    if (requests.length > known && newest !== undefined) {
      desk.say(t("request-spoken", { name: cleanName(newest.name), words: newest.words.join(", ") }));
    }
    known = requests.length;
  });

  async function accept(id: string, { id: request, name }: JoinRequestView): Promise<void> {
    const { historyError } = await desk.api.acceptRequest({ group: id, request, history: histories[request] ?? "none" });
    if (historyError === null) desk.refusedHistories.delete(id);
    else desk.refusedHistories.set(id, { name: cleanName(name), error: historyError });
  }

  async function answer(request: JoinRequestView, accepts: boolean): Promise<void> {
    busy = request.id;
    const [id, isLast] = [group, requests.length === 1];
    failure = await attempt(async () => {
      if (accepts) return accept(id, request);
      await desk.api.dismissRequest({ group: id, request: request.id });
      // Somebody else may know the invitation, and the declined device can't use it again.
      if (isLast) await desk.api.cancelPairing({ group: id });
    });
    busy = null;
  }
</script>

<section class="stack" bind:this={list} aria-label={t("requests-title")}>
  {#if failure}<ErrorText error={failure} />{/if}
  {#each requests as request (request.id)}
    {const name = $derived(cleanName(request.name))}
    <article class="card stack" aria-label={name} data-testid="join-request">
      <div class="who">
        <Avatar id={request.id} {name} shape="member" />
        <h2>{t("request-compare", { name })}</h2>
      </div>
      <Words words={request.words} size={requests.length === 1 ? "big" : "small"} />
      {#if request.looksLike}
        <div class="caution" data-testid="looks-like"><Icon name="failed" /><p>{t("request-looks-like", { member: cleanName(request.looksLike) })}</p></div>
      {/if}
      {#if hasMessages}<HistoryChoice value={histories[request.id] ?? "none"} onchange={(choice) => (histories[request.id] = choice)} />{/if}
      <MatchButtons compared={request.words} disabled={busy !== null} onanswer={(isMatch) => answer(request, isMatch)} testids={["accept", "dismiss"]} />
    </article>
  {/each}
</section>

<style>
  .who {
    display: flex;
    align-items: center;
    gap: 0.75rem;
  }
</style>
