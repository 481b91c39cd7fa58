<!-- Handing a text to anyone by a code: two tabs of equal weight. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import { isStrayTyping } from "../text_input";
  import PageHead from "../parts/PageHead.svelte";
  import Tabs from "../parts/Tabs.svelte";
  import Receive from "../parts/by_code/Receive.svelte";
  import Send from "../parts/by_code/Send.svelte";

  type Tab = "send" | "receive";
  const desk = useDesk();
  const codes = untrack(() => desk.view?.codes);
  let tab = $state<Tab>(desk.reception.text !== null || (codes?.textTaken && !codes.textGiven) ? "receive" : "send");
  const tabs = $derived([
    { id: "send" as const, label: t("texts-send"), testid: "tab-send-text" },
    { id: "receive" as const, label: t("texts-receive"), testid: "tab-receive-text" },
  ]);
  let page: HTMLElement | undefined = $state();

  onMount(focusField);

  function focusField(): void {
    page?.querySelector<HTMLElement>("textarea, input")?.focus();
  }

  function handleKey(event: KeyboardEvent): void {
    if (isStrayTyping(event)) focusField();
  }
</script>

<svelte:window onkeydown={handleKey} />

<main bind:this={page} class="sheet-page stack" aria-labelledby="page-title" data-testid="texts-page">
  <PageHead title={t("texts-title")} onback={() => desk.back()} />
  <p class="hint">{t("texts-about")}</p>
  <Tabs {tabs} chosen={tab} label={t("texts-title")} onchoose={(id) => (tab = id)}>
    {#if tab === "send"}<Send />{:else}<Receive />{/if}
  </Tabs>
</main>
