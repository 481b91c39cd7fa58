<!-- One group: its messages, and where the next one is written. -->
<script lang="ts">
  import { onMount, tick, untrack } from "svelte";
  import { clock } from "../clock.svelte";
  import type { GroupView } from "../bindings/GroupView";
  import type { MessageView } from "../bindings/MessageView";
  import { contextMenu } from "../context_menu.svelte";
  import { useDesk } from "../desk";
  import { canWrite, groupName } from "../groups";
  import { buildRows, firstNewAfter } from "../list/rows";
  import { messageMenu } from "../menus";
  import { startOfDay, t } from "../text";
  import { isStrayTyping } from "../text_input";
  import Composer from "../parts/Composer.svelte";
  import ConversationHead from "../parts/ConversationHead.svelte";
  import DeleteMessage from "../parts/DeleteMessage.svelte";
  import DeliveryDetail from "../parts/DeliveryDetail.svelte";
  import EmptyGroup from "../parts/EmptyGroup.svelte";
  import EndedGroup from "../parts/EndedGroup.svelte";
  import GroupTrouble from "../parts/GroupTrouble.svelte";
  import MessageList from "../parts/MessageList.svelte";
  import Notice from "../parts/Notice.svelte";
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

  const desk = useDesk();
  const store = desk.messages(untrack(() => group.id));
  const speech = new MessageSpeech();
  let list: MessageList | undefined = $state();
  let composer: Composer | undefined = $state();
  let detailOf = $state<string | null>(null);
  let deleting = $state.raw<MessageView | null>(null);
  /** The newest position that this window has shown; a phone may have read further. */
  let shownUpTo = $state(untrack(() => group.lastPosition));
  let start = $state<string | null>(null);
  let found = $state<string | null>(null);
  let isOpened = $state(false);
  let isAtEnd = $state(true);
  let lastSeen = 0;
  let marked = 0;

  const rows = $derived.by(() => {
    void clock.zone;
    return buildRows(store.rows, store.firstNew, startOfDay);
  });
  const detail = $derived(store.rows.find((message) => message.id === detailOf) ?? null);
  const unseen = $derived(Math.max(group.unread, store.rows.length - 1 - store.rows.findLastIndex((message) => message.position <= shownUpTo)));
  const isWelcome = $derived(desk.welcome.has(group.id));

  onMount(() => {
    void begin();
    if (jumpTo === undefined) composer?.focus();
    return () => desk.presence.show(null);
  });

  /** Begins at the message that was asked for, or at the first that is new to the person. */
  async function open(): Promise<void> {
    const { unread, readPosition } = group;
    // Read before the first await: the component may be destroyed while the messages load.
    const target = jumpTo;
    if (target !== undefined) await store.jumpTo(target);
    else if (unread > 0) await store.open().then(() => store.jumpTo(readPosition));
    else await store.jumpToEnd().then(() => store.open());
    speech.begin(store.rows, store.newer);
    if (target === undefined) {
      const first = unread > 0 ? firstNewAfter(store.rows, readPosition) : null;
      if (first !== null) store.firstNew = first.position;
      start = first?.id ?? null;
      return;
    }
    found = start = store.rows.findLast((message) => message.position <= target)?.id ?? null;
  }

  /** What is drawn before the place to begin at is known would count as seen. */
  async function begin(): Promise<void> {
    const failure = await attempt(open);
    // A group that has just gone, as after a cancelled join, leaves the screen by itself.
    if (failure !== null && failure.code !== "group-unknown" && failure.code !== "closed") desk.trouble = failure;
    isOpened = true;
    await tick();
    if (found !== null) list?.focusRow(found);
  }

  $effect(() => {
    if (isWelcome) composer?.focus();
  });

  // What has come in, or has failed, since the last look is marked and spoken.
  $effect(() => {
    const { rows: now, newer } = store;
    if (!isOpened) return;
    untrack(() => {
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
    if (isCovered || !document.hasFocus() || lastSeen <= marked || group.unread === 0) return;
    marked = lastSeen;
    void desk.api.markRead(group.id, marked).catch(() => undefined);
  }

  // The count may come after the messages that it counts.
  $effect(() => {
    if (group.unread > 0) untrack(markSeen);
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

  function handleMenu(event: MouseEvent, message: MessageView): void {
    const show = (dialog: "details" | "delete"): void => {
      if (dialog === "details") detailOf = message.id;
      else deleting = message;
    };
    contextMenu.open(event, messageMenu(desk, group.id, message, event.target, show));
  }

  /** Wherever the focus is, typing goes to the composer and the page keys to the messages. */
  function handleKey(event: KeyboardEvent): void {
    if (isCovered || event.defaultPrevented || document.querySelector("dialog[open], [role=menu]")) return;
    if (isStrayTyping(event)) return composer?.focus();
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
  {:else if rows.length === 0}
    <EmptyGroup {group} />
  {:else}
    <MessageList bind:this={list} {rows} group={group.id} more={store.more} newer={store.newer} unread={unseen} {start} {found} onolder={() => void store.loadOlder()}
      onnewer={() => void store.loadNewer()} onend={() => void showEnd()} onatend={handleAtEnd} onseen={handleSeen} ondetail={(id) => (detailOf = id)} onmenu={handleMenu} />
  {/if}
  <div class="notices">
    <div class="in-column">
      {#if isWelcome && group.connection.state === "connected"}<Notice text={t("paired")} onclose={() => desk.endWelcome(group.id)} testid="paired" />{/if}
      {#if desk.notice !== null}<Notice text={desk.notice} onclose={() => (desk.notice = null)} testid="notice" />{/if}
      {#if desk.codeClosed}<Notice text={t("code-closed-left")} onclose={() => (desk.codeClosed = false)} testid="code-closed-left" />{/if}
    </div>
    <GroupTrouble {group} />
    {#if isOpened && rows.length > 0 && group.status === "new"}<p class="hint in-column kept" data-testid="kept-hint">{t("kept-hint")}</p>{/if}
  </div>
  <div class="write">
    {#if canWrite(group)}
      <Composer bind:this={composer} {group} onsent={handleSent} />
    {:else}
      <EndedGroup {group} />
    {/if}
  </div>
</main>
{#if detail?.delivery}<DeliveryDetail group={group.id} message={detail} onclose={() => (detailOf = null)} />{/if}
{#if deleting !== null}<DeleteMessage group={group.id} message={deleting} onclose={() => (deleting = null)} />{/if}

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

  .kept {
    padding-top: 0.5rem;
  }

  .middle {
    display: grid;
    place-content: center;
    padding: 1rem;
  }
</style>
