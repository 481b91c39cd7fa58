<!-- Copies a message with one click. Not a tab stop: the keyboard has the message's menu. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    text: string;
  }
  const { text }: Props = $props();

  const CONFIRMED_MS = 1500;
  const desk = useDesk();
  let copied = $state(false);

  async function copy(): Promise<void> {
    desk.trouble = await attempt(() => desk.api.copyText(text));
    copied = desk.trouble === null;
    if (!copied) return;
    desk.say(t("copied"));
    setTimeout(() => (copied = false), CONFIRMED_MS);
  }
</script>

<button
  type="button"
  tabindex="-1"
  class:copied
  aria-label={t("message-copy")}
  title={t(copied ? "copied" : "message-copy")}
  onclick={copy}
  data-testid="copy-message"
>
  <Icon name={copied ? "check" : "copy"} size="small" />
</button>

<style>
  button {
    display: inline-grid;
    place-items: center;
    width: 1.5rem;
    height: 1.5rem;
    padding: 0;
    margin-inline: -0.25rem;
    border: 0;
    border-radius: 0.25rem;
    background: none;
    opacity: 0;
  }

  :global(li:is(:hover, :focus-within)) button,
  .copied {
    opacity: 1;
  }

  button:hover,
  .copied {
    color: var(--accent-strong);
  }

  @media (hover: none) {
    button {
      opacity: 1;
    }
  }
</style>
