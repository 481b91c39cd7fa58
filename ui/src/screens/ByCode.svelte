<!-- Sending files or a text to anybody, and receiving them, with a code: two tabs of equal weight. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import { isStrayTyping } from "../text_input";
  import PageHead from "../parts/PageHead.svelte";
  import Tabs from "../parts/Tabs.svelte";
  import Receive from "../parts/by_code/Receive.svelte";
  import Send from "../parts/by_code/Send.svelte";

  const desk = useDesk();
  const tabs = $derived([
    { id: "send" as const, label: t("by-code-send"), testid: "tab-send-text" },
    { id: "receive" as const, label: t("by-code-receive"), testid: "tab-receive-text" },
  ]);
  let page: HTMLElement | undefined = $state();

  onMount(focusField);

  function focusField(): void {
    page?.querySelector<HTMLElement>("[data-first]")?.focus();
  }

  function handleKey(event: KeyboardEvent): void {
    if (isStrayTyping(event)) focusField();
  }
</script>

<svelte:window onkeydown={handleKey} />

<main bind:this={page} class="sheet-page stack" aria-labelledby="page-title" data-testid="texts-page">
  <PageHead title={t("by-code-title")} onback={() => desk.back()} />
  <Tabs {tabs} chosen={desk.codeTab} label={t("by-code-title")} onchoose={(id) => (desk.codeTab = id)}>
    {#if desk.codeTab === "send"}<Send />{:else}<Receive />{/if}
  </Tabs>
</main>
