<!-- Chooses the screen that the app names; holds what every screen shares. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { clock } from "./clock.svelte";
  import { provideDesk } from "./desk";
  import type { Desk } from "./state.svelte";
  import { findShortcut } from "./shortcuts";
  import { currentLanguage, documentLanguage, setLanguage, textDirection } from "./text";
  import ShortcutSheet from "./parts/ShortcutSheet.svelte";
  import About from "./screens/About.svelte";
  import Failed from "./screens/Failed.svelte";
  import Home from "./screens/Home.svelte";
  import Keychain from "./screens/Keychain.svelte";
  import Pair from "./screens/Pair.svelte";
  import Passphrase from "./screens/Passphrase.svelte";
  import Start from "./screens/Start.svelte";
  import Starting from "./screens/Starting.svelte";
  import Texts from "./screens/Texts.svelte";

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
    const shortcut = findShortcut(event);
    if (shortcut === null || event.defaultPrevented) return;
    const isBlocked = screen !== "ready" || document.querySelector("dialog[open]") !== null;
    if (isBlocked && !shortcut.everywhere) return;
    event.preventDefault();
    shortcut.run(desk);
  }

  const noteUse = (): void => desk.noteUse(Date.now());

  /** Nothing in this window leads anywhere else but through the app. */
  function keepHere(event: MouseEvent): void {
    if (event.target instanceof Element && event.target.closest("a[href]")) event.preventDefault();
  }
</script>

<svelte:window onkeydowncapture={noteUse} onpointerdowncapture={noteUse} onwheelcapture={noteUse} onkeydown={handleKey} onclick={keepHere} onauxclick={keepHere} onpagehide={() => desk.drafts.flush()} onblur={() => desk.drafts.flush()} />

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
  {:else if desk.place.at === "pair"}
    <div class="alone"><Pair group={desk.place.group} tab={desk.place.tab} invitation={desk.place.invitation ?? ""} /></div>
  {:else if desk.place.at === "texts"}
    <div class="alone"><Texts /></div>
  {:else if desk.place.at === "about"}
    <div class="alone"><About /></div>
  {:else}
    <div class="alone"><Start /></div>
  {/if}
{#if desk.isSheetShown}<ShortcutSheet onclose={() => (desk.isSheetShown = false)} />{/if}
{/key}
<div class="visually-hidden" aria-live="polite" data-testid="spoken">{desk.spoken}</div>

<style>
  .alone {
    height: 100%;
    overflow: auto;
  }
</style>
