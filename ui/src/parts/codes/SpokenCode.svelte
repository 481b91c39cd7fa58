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
    /** What to do with it on the other device. */
    instruction: string;
    /** The name under which the other device finds the relay nearby, if it does. */
    computer?: string;
    /** Replaces the sentence that names the relay. */
    where?: string | null;
  }
  const { code, instruction, computer = "", where = null }: Props = $props();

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
  <p>{instruction}</p>
  <p class="code" translate="no" role="group" aria-label={t("spoken-label")} data-testid="spoken-code" data-code={code.code}>
    {#each parts as part, index (index)}<span>{part}{index < parts.length - 1 ? "-" : ""}</span>{/each}
  </p>
  <p class="relay" data-testid="spoken-relay">{where ?? (computer === "" ? t("spoken-relay", { relay: code.relay }) : t("spoken-computer", { computer, relay: code.relay }))}</p>
  <Countdown untilMs={code.expiresAtMs} />
  <div class="row"><CopyButton text={code.code ?? ""} label={t("copy")} testid="copy-spoken" small /><span class="hint">{t("spoken-one-guess")}</span></div>
</div>

<style>
  .spoken {
    display: grid;
    gap: 0.625rem;
  }

  /* It is read across a table, and never broken within a word. */
  .code {
    font-size: clamp(1.25rem, 3.4vw, 2rem);
    padding-block: 0.5rem;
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
