<!-- Chooses the screen that the app names; holds what every screen shares. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { clock } from "./clock.svelte";
  import { contextMenu } from "./context_menu.svelte";
  import { provideDesk } from "./desk";
  import { textMenu } from "./menus";
  import type { Desk } from "./state.svelte";
  import { findShortcut, isBrowserKey } from "./shortcuts";
  import { currentLanguage, documentLanguage, setLanguage, textDirection } from "./text";
  import { isStraySelectAll, isTextField, refuseLongText } from "./text_input";
  import ContextMenu from "./parts/ContextMenu.svelte";
  import ErrorText from "./parts/ErrorText.svelte";
  import ShortcutSheet from "./parts/ShortcutSheet.svelte";
  import DropOverlay from "./parts/files/DropOverlay.svelte";
  import About from "./screens/About.svelte";
  import ByCode from "./screens/ByCode.svelte";
  import Failed from "./screens/Failed.svelte";
  import Home from "./screens/Home.svelte";
  import JoinForm from "./screens/JoinForm.svelte";
  import Keychain from "./screens/Keychain.svelte";
  import Passphrase from "./screens/Passphrase.svelte";
  import Start from "./screens/Start.svelte";
  import Starting from "./screens/Starting.svelte";

  interface Props {
    desk: Desk;
  }
  const { desk }: Props = $props();

  // svelte-ignore state_referenced_locally
  provideDesk(desk);
  onMount(() => {
    // The app starts a fallback when no window reports that it lives.
    void desk.api.ready().catch(() => undefined);
    return clock.start();
  });

  const screen = $derived(desk.view?.screen ?? (desk.isBroken ? "failed" : "starting"));
  // The words are chosen before anything below is drawn with them.
  const language = $derived.by(() => {
    setLanguage(desk.view?.language || navigator.language);
    return currentLanguage();
  });

  $effect(() => {
    void language;
    document.documentElement.lang = documentLanguage();
    document.documentElement.dir = textDirection();
  });

  $effect(() => {
    document.documentElement.dataset["theme"] = desk.view?.settings.theme ?? "system";
    document.documentElement.dataset["zoom"] = String(desk.view?.settings.zoomPercent ?? "");
  });

  function handleKey(event: KeyboardEvent): void {
    if (event.key === "Escape" && !event.defaultPrevented && !event.isComposing && !hasDialog()) return goBack();
    if (isStraySelectAll(event) && !hasDialog()) return event.preventDefault();
    const shortcut = findShortcut(event);
    if (event.defaultPrevented) return;
    if (isBrowserKey(event)) event.preventDefault();
    if (shortcut === null) return;
    const isBlocked = screen !== "ready" || hasDialog();
    if (isBlocked && !shortcut.everywhere) return;
    event.preventDefault();
    shortcut.run(desk);
  }

  const hasDialog = (): boolean => document.querySelector("dialog[open]") !== null;

  function handleInput(event: Event): void {
    desk.presence.noteUse(Date.now());
    // WebKit also takes the focus that a dialog gives back after a click for the keyboard's.
    document.body.classList.toggle("keyboard", event instanceof KeyboardEvent);
    document.body.classList.toggle("arrow-keys", event instanceof KeyboardEvent && event.key.startsWith("Arrow"));
  }

  /** One step towards the conversation, or the first screen. */
  function goBack(): void {
    if (!desk.isOpen) return;
    if (desk.isListShown) desk.isListShown = false;
    else if (desk.panel === null && desk.place.at !== "group") desk.back();
    else desk.closePanel();
  }

  /** The web view's own menu would offer to navigate and reload. */
  function handleContextMenu(event: MouseEvent): void {
    const { target } = event;
    if (event.defaultPrevented || (isTextField(target) && !target.readOnly && !target.disabled)) return;
    // A menu behind a modal dialog couldn't be used.
    contextMenu.open(event, hasDialog() ? [] : textMenu(desk, target));
  }

  function limitText(event: ClipboardEvent | DragEvent): void {
    desk.trouble = refuseLongText(event) ?? desk.trouble;
  }

  // A menu must not outlive what it is about, least of all over the lock screen.
  $effect(() => {
    void [screen, desk.place];
    untrack(() => contextMenu.close());
  });

  /** Nothing in this window leads anywhere else but through the app. */
  function keepHere(event: MouseEvent): void {
    if (event.target instanceof Element && event.target.closest("a[href]")) event.preventDefault();
  }
</script>

<svelte:window onkeydowncapture={handleInput} onpointerdowncapture={handleInput} onwheelcapture={handleInput} onkeydown={handleKey} oncontextmenu={handleContextMenu} onpaste={limitText} ondrop={limitText}
  onclick={keepHere} onauxclick={keepHere} onpagehide={() => desk.drafts.flush()} onblur={() => desk.drafts.flush()} />

{#key language}
  {#if screen === "ready"}
    <Home />
  {:else if screen === "keychain"}
    <Keychain />
  {:else if screen === "passphrase"}
    <Passphrase />
  {:else if screen === "failed"}
    <Failed />
  {:else if screen === "starting"}
    <Starting />
  {:else}
    <div class="alone">
      {#if desk.trouble}<div class="trouble"><ErrorText error={desk.trouble} onclose={() => (desk.trouble = null)} closeId="close-trouble" /></div>{/if}
      {#if desk.place.at === "join"}
        <JoinForm group={desk.place.group} invitation={desk.place.invitation ?? ""} />
      {:else if desk.place.at === "byCode"}
        <ByCode />
      {:else if desk.place.at === "about"}
        <About />
      {:else}
        <Start />
      {/if}
    </div>
    {#if desk.files.isDraggedOver}<DropOverlay />{/if}
  {/if}
{#if desk.isSheetShown}<ShortcutSheet onclose={() => (desk.isSheetShown = false)} />{/if}
{/key}
{#if contextMenu.shown}<ContextMenu {...contextMenu.shown} />{/if}
<div class="visually-hidden" aria-live="polite" data-testid="spoken">{desk.spoken}</div>

<style>
  .alone {
    position: relative;
    height: 100%;
    overflow: auto;
  }

  .trouble {
    padding: 1.25rem 0.75rem 0;
  }
</style>
