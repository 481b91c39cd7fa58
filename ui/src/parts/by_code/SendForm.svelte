<!-- Chooses what to send with a code, and through which relay. -->
<script lang="ts">
  import { catchFocus } from "../../by_code/focus";
  import { hereOption, publicOption } from "../../by_code/relays";
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import CodeRelay from "../codes/CodeRelay.svelte";
  import AttachmentRow from "../files/AttachmentRow.svelte";
  import KeepLocation from "../files/KeepLocation.svelte";

  /** More than a relay accepts in one wormhole message. */
  const TEXT_BYTES_MAX = 512 * 1024;
  const desk = useDesk();
  const { parcel, api } = desk;
  let picker: HTMLElement | undefined = $state();
  const { rows, isSending } = $derived(parcel);
  const isRelayOn = $derived(desk.view?.relay.state === "on");
  const here = $derived(hereOption(isRelayOn));

  $effect(() => {
    if (rows.length > 0) desk.say(t("files-items", { count: rows.length }));
    if (!isSending) catchFocus(picker);
  });

  function send(event: SubmitEvent): void {
    event.preventDefault();
    void parcel.send();
  }
</script>

<form class="stack" onsubmit={send}>
  <div class={["card small stack", { empty: rows.length === 0 }]} data-testid="code-drop">
    {#if rows.length > 0}
      <ul class="stack">
        {#each rows as row (row.id)}
          <AttachmentRow
            {row}
            isAlone={false}
            disabled={isSending}
            onremove={() => parcel.remove([row.id])}
            onskip={() => parcel.skipUnreadable(row)}
          />
        {/each}
      </ul>
    {/if}
    <div class="row">
      <button
        type="button"
        class="button small"
        bind:this={picker}
        disabled={isSending}
        onclick={() => parcel.attach(api.attachFiles)}
        data-testid="code-pick-files"
      >
        <Icon name="plus" size="small" />{t("attach-files")}
      </button>
      <button
        type="button"
        class="button small"
        disabled={isSending}
        onclick={() => parcel.attach(api.attachFolder)}
        data-testid="code-pick-folder"
      >
        <Icon name="plus" size="small" />{t("attach-folder")}
      </button>
      <span class="hint">{t(rows.length > 1 ? "by-code-one-folder" : "by-code-drop")}</span>
    </div>
    <KeepLocation attachments={parcel} sharedKey="by-code-location-shared" />
  </div>
  {#if rows.length === 0}
    <label class="field">
      <span>{t("by-code-text")}</span>
      <textarea
        class="input"
        rows="2"
        bind:value={parcel.text}
        onpaste={(event) => desk.files.handlePaste(event)}
        data-max-bytes={TEXT_BYTES_MAX}
        data-first
        data-testid="text-to-send"></textarea>
    </label>
  {/if}
  <CodeRelay
    bind:relay={parcel.relay}
    preferred={isRelayOn ? [here] : []}
    further={[...(isRelayOn ? [] : [here]), publicOption()]}
    addressHint={t("by-code-address-hint")}
  />
  {#if parcel.failure}<ErrorText error={parcel.failure} />{/if}
  <div class="row">
    <button type="submit" class="button primary" disabled={!parcel.canSend} data-testid="text-get-code">
      {t(isSending ? "attach-preparing" : "by-code-get-code")}
    </button>
    <p class="hint about">{t("by-code-about")}</p>
  </div>
</form>

<style>
  .about {
    flex: 1 1 14rem;
  }

  .empty {
    border: 1px dashed var(--edge);
  }
</style>
