<!-- A code to be read out: large, with what the other device has to know of the relay. -->
<script lang="ts">
  import type { CodeView } from "../../bindings/CodeView";
  import { codeParts } from "../../codes";
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import Countdown from "../Countdown.svelte";

  interface Props {
    code: CodeView;
  }
  const { code }: Props = $props();

  const desk = useDesk();
  const parts = $derived(codeParts(code.code ?? ""));
  let said = "";

  // A code that is to be read out is read out first.
  $effect(() => {
    if (code.code === null || code.code === said) return;
    said = code.code;
    desk.say(t("spoken-aloud", { code: parts.join(", ") }));
  });
</script>

<div class="spoken">
  <p id="spoken-type">{t("spoken-type")}</p>
  <p class="code" translate="no" role="group" aria-label={t("spoken-label")} data-testid="spoken-code" data-code={code.code}>
    {#each parts as part, index (index)}<span>{part}{index < parts.length - 1 ? "-" : ""}</span>{/each}
  </p>
  <p class="relay" data-testid="spoken-relay">{t("spoken-relay", { relay: code.relay })}</p>
  <Countdown untilMs={code.expiresAtMs} />
  <p class="hint">{t("spoken-one-guess")}</p>
  <div><CopyButton text={code.code ?? ""} label={t("copy")} testid="copy-spoken" small /></div>
</div>

<style>
  .spoken {
    display: grid;
    gap: 0.625rem;
  }

  /* It is read across a table, and never broken within a word. */
  .code {
    font-size: clamp(1.25rem, 3.5vw, 1.75rem);
    font-weight: 650;
    line-height: 1.25;
  }

  .code span {
    white-space: nowrap;
  }

  .relay {
    overflow-wrap: anywhere;
  }
</style>
