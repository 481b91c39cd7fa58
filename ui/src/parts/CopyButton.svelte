<!-- Puts a text on the clipboard and says that it did. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import { attempt } from "../state.svelte";
  import { useDesk } from "../desk";
  import { t } from "../text";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    text: string;
    /** What is copied, for screen readers and as the button's name. */
    label: string;
    testid?: string;
    /** Whether it stands in a line of text. */
    small?: boolean;
  }
  const { text, label, testid, small = false }: Props = $props();

  const SHOWN_MS = 2500;
  const desk = useDesk();
  let copied = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function copy(): Promise<void> {
    failure = await attempt(() => desk.api.copyText({ text }));
    copied = failure === null;
    if (!copied) return;
    desk.say(t("copied"));
    setTimeout(() => (copied = false), SHOWN_MS);
  }
</script>

<button type="button" class={["button", { small }]} onclick={copy} data-testid={testid}>
  <Icon name={copied ? "check" : "copy"} size={small ? "small" : "normal"} />
  {copied ? t("copied") : label}
</button>
{#if failure}<ErrorText error={failure} />{/if}
