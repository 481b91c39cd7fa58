<!-- Opens the emoji picker for a text field. -->
<script lang="ts">
  import { tick } from "svelte";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";
  import EmojiPicker from "./EmojiPicker.svelte";
  import Popover from "./Popover.svelte";

  interface Props {
    field: HTMLTextAreaElement | undefined;
    /** Told the field's text with the emoji in place of the selection. */
    oninput: (text: string) => void;
  }
  const { field, oninput }: Props = $props();

  let at = $state.raw<DOMRect | null>(null);
  /** Chromium forgets the selection of a field while a modal dialog is open. */
  let selection: [number, number] = [0, 0];

  function open(button: HTMLElement): void {
    selection = [field?.selectionStart ?? 0, field?.selectionEnd ?? 0];
    at = button.getBoundingClientRect();
  }

  function insert(emoji: string): void {
    const [from, to] = selection;
    const text = field?.value ?? "";
    oninput(text.slice(0, from) + emoji + text.slice(to));
    selection = [from + emoji.length, from + emoji.length];
  }

  async function handleClose(): Promise<void> {
    at = null;
    await tick();
    field?.focus();
    field?.setSelectionRange(...selection);
  }
</script>

<button
  type="button"
  class="icon-button"
  aria-label={t("emoji-insert")}
  title={t("emoji-insert")}
  aria-haspopup="dialog"
  onclick={(event) => open(event.currentTarget)}
  data-testid="insert-emoji"
>
  <Icon name="emoji" />
</button>
{#if at !== null}
  <Popover label={t("emoji-insert")} {at} onclose={handleClose}>
    {#snippet children(close)}
      <EmojiPicker
        onpick={(emoji) => {
          insert(emoji);
          close();
        }}
      />
    {/snippet}
  </Popover>
{/if}
