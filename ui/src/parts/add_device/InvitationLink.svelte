<!-- An invitation as a link and its QR code, for a computer that is somewhere else. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError } from "../../bindings/AppError";
  import type { OutsideInvitation } from "../../bindings/OutsideInvitation";
  import type { PairingView } from "../../bindings/PairingView";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import CopyButton from "../CopyButton.svelte";
  import Countdown from "../Countdown.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import QrCard from "../QrCard.svelte";
  import Switch from "../Switch.svelte";

  interface Props {
    group: string;
    pairing: PairingView;
  }
  const { group, pairing }: Props = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);
  let outside = $state.raw<OutsideInvitation | null>(null);
  let wantsOutside = $state(false);
  const shown = $derived((wantsOutside ? outside : null) ?? pairing);

  // A failure means that the invitation has closed, which the page around this one shows.
  onMount(() => attempt(async () => (outside = await desk.api.outsideInvitation({ group }))));

  async function saveImage(): Promise<void> {
    failure = await attempt(async () => {
      if ((await desk.api.saveQrImage({ group })).saved) desk.say(t("code-saved"));
    });
  }
</script>

{#if failure}<ErrorText error={failure} />{/if}
<div class="code-and-text">
  <div class="stack"><QrCard svg={shown.qrSvg} /></div>
  <div class="stack">
    <label class="field">
      <span>{t("code-link")}</span>
      <input
        class="input mono"
        readonly
        value={shown.link}
        data-testid="invitation-link"
        onfocus={(event) => {
          event.currentTarget.select();
        }}
      />
    </label>
    <div class="row">
      <CopyButton text={shown.link} label={t("code-copy")} testid="copy-link" small />
      {#if shown === pairing}
        <button type="button" class="button small" onclick={saveImage} data-testid="save-code">
          <Icon name="picture" size="small" />{t("code-save")}
        </button>
      {/if}
    </div>
    {#if outside !== null}
      <Switch
        on={wantsOutside}
        label={t("code-outside")}
        onchange={(on) => (wantsOutside = on)}
        testid="outside-link"
      />
    {/if}
    <Countdown untilMs={pairing.expiresAtMs} />
    <p class="hint">{t("code-anyone")}</p>
  </div>
</div>

<style>
  input {
    text-overflow: ellipsis;
  }
</style>
