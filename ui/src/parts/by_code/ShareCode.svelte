<!-- A code that waits for its recipient: in words, as a link and as a QR code. -->
<script lang="ts">
  import type { CodeView } from "../../bindings";
  import { PUBLIC } from "../../by_code/relays";
  import { codeDetails } from "../../by_code/status";
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import QrCard from "../QrCard.svelte";
  import SpokenCode from "../codes/SpokenCode.svelte";

  interface Props {
    code: CodeView;
  }
  const { code }: Props = $props();

  const desk = useDesk();
  const { link, qrSvg } = $derived(codeDetails(desk.view));
  const isPublic = $derived(code.relay === PUBLIC);
</script>

<div class="share">
  <div class="stack words">
    <SpokenCode
      {code}
      instruction={t("by-code-share")}
      where={isPublic ? t("by-code-public.where") : t("by-code-where", { relay: code.relay })}
    />
    {#if !isPublic}
      <p class="hint">
        {t("by-code-tell")} <span class="mono" translate="no" data-testid="text-server">{code.server}</span>
      </p>
    {/if}
  </div>
  <div class="stack scan">
    {#if qrSvg !== null}<QrCard svg={qrSvg} />{/if}
    {#if link !== null}<CopyButton text={link} label={t("by-code-copy-link")} testid="copy-code-link" small />{/if}
  </div>
</div>

<style>
  .share {
    display: flex;
    flex-wrap: wrap;
    justify-content: center;
    gap: 1.25rem;
  }

  .words {
    flex: 1 1 18rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .scan {
    flex: 0 1 13.2rem;
  }
</style>
