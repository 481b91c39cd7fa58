<!-- Copies a message with one click. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Icon from "./Icon.svelte";

  interface Props {
    /** Resolves to whether it was copied. */
    run: () => Promise<boolean>;
  }
  const { run }: Props = $props();

  const CONFIRMED_MS = 1500;
  const desk = useDesk();
  let copied = $state(false);

  async function copy(): Promise<void> {
    desk.trouble = await attempt(async () => (copied = await run()));
    setTimeout(() => (copied = false), CONFIRMED_MS);
  }
</script>

<button
  type="button"
  class={["icon-button", { copied }]}
  aria-label={t("message-copy")}
  title={t(copied ? "copied" : "message-copy")}
  onclick={copy}
  data-testid="copy-text"
>
  <Icon name={copied ? "check" : "copy"} />
</button>

<style>
  .copied {
    color: var(--accent-strong);
  }
</style>
