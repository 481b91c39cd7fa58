<!-- Asks before something that can't be taken back: what it does, what it doesn't, and a
     button that says it again. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import Dialog from "./Dialog.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    title: string;
    /** What happens, one sentence each. */
    does: string[];
    /** What doesn't, one sentence each. */
    doesNot: string[];
    /** Something to think of first. */
    warning?: string | null;
    confirm: string;
    /** What the person has to tick before, where a single press is too little. */
    understood?: string;
    /** `dropUnsent` is true once it has failed with `messages-unsent`, and the person has agreed to that loss. */
    run: (dropUnsent: boolean) => Promise<unknown>;
    onclose: () => void;
    isWide?: boolean;
    /** Choices that belong to the action. */
    children?: Snippet;
  }
  const { title, does, doesNot, warning = null, confirm, understood, run, onclose, isWide = false, children }: Props = $props();

  let busy = $state(false);
  let isUnderstood = $state(false);
  let dropUnsent = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function go(): Promise<void> {
    const told = onclose;
    busy = true;
    failure = await attempt(() => run(dropUnsent));
    busy = false;
    if (failure === null) told();
  }
</script>

<Dialog {title} {onclose} {isWide} testid="confirm">
  {#if warning}<div class="caution"><Icon name="failed" /><p>{warning}</p></div>{/if}
  <section>
    <h3>{t("confirm-does")}</h3>
    <ul>
      {#each does as line (line)}<li><Icon name="forward" size="small" />{line}</li>{/each}
    </ul>
  </section>
  <section>
    <h3>{t("confirm-does-not")}</h3>
    <ul>
      {#each doesNot as line (line)}<li><Icon name="forward" size="small" />{line}</li>{/each}
    </ul>
  </section>
  {@render children?.()}
  {#if understood}
    <label class="check"><input type="checkbox" bind:checked={isUnderstood} data-testid="understood" /><span>{understood}</span></label>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
  {#if failure?.code === "messages-unsent"}
    <label class="check"><input type="checkbox" bind:checked={dropUnsent} data-testid="drop-unsent" /><span>{t("confirm-drop-unsent")}</span></label>
  {/if}
  <div class="actions">
    <button type="button" class="button" onclick={onclose} data-testid="confirm-cancel">{t("cancel")}</button>
    <button type="button" class="button danger" disabled={busy || (understood !== undefined && !isUnderstood)} onclick={go} data-testid="confirm-go">{confirm}</button>
  </div>
</Dialog>

<style>
  /* Buttons that stuck to the edge would hide what has to be read and ticked before them. */
  div.actions {
    position: static;
  }

  section {
    display: grid;
    gap: 0.375rem;
  }

  h3 {
    color: var(--ink-soft);
    font-size: 0.875rem;
  }

  ul {
    display: grid;
    gap: 0.375rem;
  }

  li {
    display: flex;
    align-items: start;
    gap: 0.5rem;
  }

  li > :global(svg) {
    margin-top: 0.25rem;
    color: var(--ink-soft);
  }
</style>
