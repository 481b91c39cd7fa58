<!-- One group: its messages, and where the next one is written. -->
<script lang="ts">
  import { onMount, tick, untrack } from "svelte";
  import { clock } from "../clock.svelte";
  import type { GroupView } from "../bindings/GroupView";
  import type { HistoryEntry } from "../bindings/HistoryEntry";
  import type { RelayChangeView } from "../bindings/RelayChangeView";
  import { MessageActions } from "../conversation/actions.svelte";
  import { canEdit } from "../conversation/changes";
  import { useDesk } from "../desk";
  import { isFileMessage } from "../files/offer";
  import { canWrite, groupName, readUpTo, unreadCount } from "../groups";
  import { layOutAlbums } from "../list/albums";
  import { chatEvents, interleave, withRelayChanges } from "../list/items";
  import { buildRows, firstNewAfter } from "../list/rows";
  import { startOfDay, t } from "../text";
  import { isStrayTyping } from "../text_input";
  import Composer from "../parts/Composer.svelte";
  import ConversationHead from "../parts/ConversationHead.svelte";
  import GroupDialogs from "../parts/conversation/GroupDialogs.svelte";
  import HistoryProgress from "../parts/conversation/HistoryProgress.svelte";
  import MessageDialogs from "../parts/conversation/MessageDialogs.svelte";
  import SelectionBar from "../parts/conversation/SelectionBar.svelte";
  import EmptyGroup from "../parts/EmptyGroup.svelte";
  import EndedGroup from "../parts/EndedGroup.svelte";
  import ClipboardQuestion from "../parts/phones/ClipboardQuestion.svelte";
  import AutoSaveNotice from "../parts/files/AutoSaveNotice.svelte";
  import KeepOnceQuestion from "../parts/files/KeepOnceQuestion.svelte";
  import GroupTrouble from "../parts/GroupTrouble.svelte";
  import MessageList from "../parts/MessageList.svelte";
  import Notice from "../parts/Notice.svelte";
  import StandInQuestion from "../parts/relays/StandInQuestion.svelte";
  import Waiting from "../parts/Waiting.svelte";
  import { MessageSpeech } from "../speech";
  import { attempt } from "../state.svelte";

  interface Props {
    group: GroupView;
    /** The position of a message to show, in place of the newest. */
    jumpTo?: number | undefined;
    /** Whether something else stands in its stead in a narrow window. */
    isCovered?: boolean;
  }
  const { group, jumpTo, isCovered = false }: Props = $props();

  /** Older events are in the membership history only. */
  const EVENTS_MAX = 500;
  const HIGHLIGHT_MS = 2000;

  const desk = useDesk();
  const store = desk.messages(untrack(() => group.id));
  const speech = new MessageSpeech();
  let list: MessageList | undefined = $state();
  let composer: Composer | undefined = $state();
  const actions = new MessageActions(desk, { group: () => group, messages: () => store.rows, focusComposer: () => composer?.focus(), showMessage: (position) => void showMessage(position) });
  let history = $state.raw<HistoryEntry[]>([]);
  let relayChanges = $state.raw<RelayChangeView[]>([]);
  /** The positions of the album in the middle of which the loaded messages begin. */
  let cutAlbum = $state.raw<number[]>([]);
  let historyLoad = Promise.resolve();
  let highlight: ReturnType<typeof setTimeout> | undefined;
  /** The newest position that this window has shown; a phone may have read further. */
  let shownUpTo = $state(untrack(() => group.lastPosition));
  let start = $state<string | null>(null);
  let startDistance = $state<number>();
  let found = $state<string | null>(null);
  let isOpened = $state(false);
  let isAtEnd = $state(true);
  let lastSeen = 0;
  let marked = 0;

  const groupId = $derived(group.id);
  const historyRevision = $derived(group.historyRevision);
  const clearedAtMs = $derived(group.clearedAtMs);
  const events = $derived(withRelayChanges(chatEvents(history, clearedAtMs), relayChanges, clearedAtMs));
  const rows = $derived.by(() => {
    void clock.zone;
    return layOutAlbums(interleave(buildRows(store.rows, store.firstNew, startOfDay), events, store, startOfDay), cutAlbum);
  });
  const cutAt = $derived(store.more ? store.rows.slice(0, 1).filter(isFileMessage).find((oldest) => oldest.continuesAlbum)?.position : undefined);
  const unread = $derived(unreadCount(group));
  const unseen = $derived(Math.max(unread, store.rows.length - 1 - store.rows.findLastIndex((message) => message.position <= shownUpTo || message.passedOnBy !== null)));
  const isWelcome = $derived(desk.welcome.has(group.id));

  // Loads run one after the other, so that the newest stays. Without them the messages still show.
  $effect(() => {
    void historyRevision;
    const id = groupId;
    historyLoad = historyLoad.then(() => loadEvents(id));
  });

  async function loadEvents(id: string): Promise<void> {
    await Promise.all([
      attempt(async () => (history = (await desk.api.membershipHistory({ group: id, before: null, limit: EVENTS_MAX })).entries)),
      attempt(async () => (relayChanges = await desk.api.relayHistory({ group: id }))),
    ]);
  }

  $effect(() => {
    if (cutAt === undefined || untrack(() => cutAlbum.includes(cutAt))) return;
    const at = { group: groupId, position: cutAt };
    void attempt(async () => (cutAlbum = await desk.api.albumPositions(at)));
  });

  onMount(() => {
    void begin();
    if (jumpTo === undefined) composer?.focus();
    const stopFollowing = desk.suspension.followReading(() => list?.readingPlace() ?? null);
    return () => {
      stopFollowing();
      desk.presence.show(null);
      // From now on, nothing notices that a spoken message is deleted.
      if (speech.isOutdated(desk.spoken, [])) desk.spoken = "";
    };
  });

  /** Begins at the message that was asked for, or at the first that is new to the person. */
  async function open(): Promise<void> {
    // Read before the first await: the component may be destroyed while the messages load.
    const [hasUnread, readPosition, target] = [unread > 0, readUpTo(group), jumpTo];
    const resumed = desk.suspension.takeReadingPlace(group.id);
    const wanted = target ?? resumed?.position;
    if (wanted !== undefined) await store.jumpTo(wanted);
    else if (hasUnread) await store.open().then(() => store.jumpTo(readPosition));
    else await store.jumpToEnd().then(() => store.open());
    speech.begin(store.rows, store.newer);
    const first = hasUnread && target === undefined ? firstNewAfter(store.rows, readPosition) : null;
    if (first !== null) store.firstNew = first.position;
    start = (wanted === undefined ? first : store.rows.findLast((message) => message.position <= wanted))?.id ?? null;
    if (target === undefined) startDistance = resumed?.distance;
    else found = start;
  }

  /** What is drawn before the place to begin at is known would count as seen. */
  async function begin(): Promise<void> {
    const failure = await attempt(open);
    // A group that has just gone, as after a cancelled join, leaves the screen by itself.
    if (failure !== null && failure.code !== "group-unknown" && failure.code !== "closed") desk.trouble = failure;
    await historyLoad;
    isOpened = true;
    await tick();
    if (found !== null) list?.focusRow(found);
  }

  $effect(() => {
    if (isWelcome) composer?.focus();
  });

  // The focus was on a selected message's box or in the selection's bar, and has gone with them.
  let wasSelecting = false;
  $effect(() => {
    const { isActive } = actions.selection;
    if (wasSelecting && !isActive) void tick().then(() => composer?.focus());
    wasSelecting = isActive;
  });

  // What has come in, or has failed, since the last look is marked and spoken.
  $effect(() => {
    const { rows: now, newer } = store;
    if (!isOpened) return;
    untrack(() => {
      if (speech.isOutdated(desk.spoken, now)) desk.spoken = "";
      const { spoken, firstFresh } = speech.take(now, newer);
      const isUnseen = isCovered || !document.hasFocus();
      if (firstFresh !== null && isUnseen && (store.firstNew === null || store.firstNew <= marked)) store.firstNew = firstFresh;
      if (firstFresh !== null) desk.endWelcome(group.id);
      if (spoken !== "") desk.say(spoken);
    });
  });

  // A notification of what stands on the screen would say nothing new.
  $effect(() => desk.presence.show(isAtEnd && !store.newer && !isCovered ? group.id : null));

  function handleSeen(position: number): void {
    lastSeen = position;
    shownUpTo = Math.max(shownUpTo, position);
    markSeen();
  }

  /** What stands on the screen of a window that has the focus counts as read. */
  function markSeen(): void {
    if (isCovered || !document.hasFocus() || lastSeen <= marked || unread === 0) return;
    marked = lastSeen;
    void desk.api.markRead({ group: group.id, position: marked }).catch(() => undefined);
  }

  // The count may come after the messages that it counts.
  $effect(() => {
    if (unread > 0) untrack(markSeen);
  });

  async function showEnd(): Promise<void> {
    found = null;
    await store.jumpToEnd();
    list?.goToEnd();
  }

  function handleAtEnd(now: boolean): void {
    isAtEnd = now;
    store.isReadAtEnd = now;
  }

  function handleSent(): void {
    store.firstNew = null;
    void showEnd();
  }

  let { sentCount } = desk.files;
  $effect(() => {
    if (desk.files.sentCount === sentCount) return;
    ({ sentCount } = desk.files);
    untrack(handleSent);
  });

  /** Shows the message that a reply quotes, and highlights it for a moment. */
  async function showMessage(position: number): Promise<void> {
    desk.trouble = await attempt(() => store.jumpTo(position));
    const id = store.rows.find((message) => message.position === position)?.id;
    if (id === undefined) return;
    found = id;
    clearTimeout(highlight);
    highlight = setTimeout(() => (found = null), HIGHLIGHT_MS);
    await tick();
    await list?.goTo(id);
  }

  function editLast(): void {
    const last = store.newer ? undefined : store.rows.findLast((message) => canEdit(group, message));
    if (last !== undefined) actions.edit(last);
  }

  /** Wherever the focus is, typing goes to the composer and the page keys to the messages. */
  function handleKey(event: KeyboardEvent): void {
    if (isCovered || event.defaultPrevented || document.querySelector("dialog[open], [role=menu]")) return;
    if (event.key === "Escape" && actions.selection.isActive) actions.selection.clear();
    if (isStrayTyping(event)) return composer?.focus();
    if (event.key === "ArrowUp" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      return list?.focus();
    }
    const isPageKey = event.key === "PageUp" || event.key === "PageDown";
    if (!isPageKey || (event.target instanceof Element && event.target.closest("aside, nav"))) return;
    event.preventDefault();
    list?.page(event.key === "PageUp" ? -1 : 1);
  }
</script>

<svelte:window onfocus={markSeen} onkeydown={handleKey} />

<main aria-label={groupName(group)}>
  <ConversationHead {group} />
  {#if !isOpened}
    <div class="middle"><Waiting text={t("messages-loading")} /></div>
  {:else if store.rows.length === 0}
    <EmptyGroup {group} {events} />
  {:else}
    <MessageList bind:this={list} {rows} group={group.id} more={store.more} newer={store.newer} unread={unseen} {start} {startDistance} {found} onolder={() => void store.loadOlder()}
      onnewer={() => void store.loadNewer()} onend={() => void showEnd()} onatend={handleAtEnd} onseen={handleSeen} {actions} />
  {/if}
  <div class="notices">
    <div class="in-column">
      {#if isWelcome && group.connection.state === "connected"}<Notice text={t("paired")} onclose={() => desk.endWelcome(group.id)} testid="paired" />{/if}
      {#if desk.notice !== null}<Notice text={desk.notice} onclose={() => (desk.notice = null)} testid="notice" />{/if}
      {#if desk.codeClosed}<Notice text={t("code-closed-left")} onclose={() => (desk.codeClosed = false)} testid="code-closed-left" />{/if}
      <HistoryProgress {group} />
      <StandInQuestion {group} onanswered={() => composer?.focus()} />
      <KeepOnceQuestion onanswered={() => composer?.focus()} />
      <ClipboardQuestion {group} />
      <AutoSaveNotice {group} messages={store.rows} />
    </div>
    <GroupTrouble {group} />
  </div>
  <div class="write">
    {#if actions.selection.isActive}
      <SelectionBar group={group.id} {actions} />
    {:else if canWrite(group)}
      <Composer bind:this={composer} {group} onsent={handleSent} oneditlast={editLast} />
    {:else}
      <EndedGroup {group} />
    {/if}
  </div>
</main>
<GroupDialogs {group} />
<MessageDialogs {group} messages={store.rows} {actions} />

<style>
  main {
    display: grid;
    grid-template: auto minmax(0, 1fr) minmax(0, auto) auto / minmax(0, 1fr);
    height: 100%;
    min-height: 0;
  }

  /* In a low window these scroll, and the composer stays on the screen. */
  .notices {
    position: relative;
    max-height: 40vh;
    overflow: auto;
  }

  .middle {
    display: grid;
    place-content: center;
    padding: 1rem;
  }
</style>
