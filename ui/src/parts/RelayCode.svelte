<!-- A relay's address as a code and as text, for those who may use it too. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { RelayCode } from "../bindings/RelayCode";
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import Dialog from "./Dialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import QrCard from "./QrCard.svelte";

  interface Props {
    group: string | null;
    onclose: () => void;
  }
  const { group, onclose }: Props = $props();

  const desk = useDesk();
  let code = $state.raw<RelayCode | null>(null);
  let failure = $state.raw<AppError | null>(null);

  onMount(async () => {
    failure = await attempt(async () => {
      code = await desk.api.relayCode({ group });
    });
  });
</script>

<Dialog title={t("relay-share-title")} {onclose} testid="relay-code">
  <p>{t("relay-share-about")}</p>
  {#if failure}<ErrorText error={failure} />{/if}
  {#if code !== null}
    <div class="card-place"><QrCard svg={code.qrSvg} /></div>
    <code class="mono" data-testid="relay-code-text">{code.address}</code>
    <div><CopyButton text={code.address} label={t("relay-copy")} testid="copy-relay" /></div>
  {/if}
</Dialog>

<style>
  .card-place {
    display: grid;
    grid-template-columns: minmax(0, min(24rem, 100vh - 8rem));
    justify-content: center;
  }

  code {
    word-break: break-all;
  }
</style>
