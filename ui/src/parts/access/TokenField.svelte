<!-- The field for a private relay's access token. -->
<script lang="ts">
  import { t } from "../../text";

  interface Props {
    value: string;
    /** Whether the hint explains that the relay is private. */
    isNeeded?: boolean;
    field?: HTMLInputElement | undefined;
    onkeydown?: ((event: KeyboardEvent) => void) | undefined;
  }
  let { value = $bindable(), field = $bindable(), isNeeded = false, onkeydown }: Props = $props();

  const id = $props.id();
</script>

<div class="field">
  <label class="label" for={id}>{t("token-label")}</label>
  <input
    class="input mono"
    {id}
    bind:value
    bind:this={field}
    {onkeydown}
    dir="ltr"
    spellcheck="false"
    autocapitalize="off"
    autocomplete="off"
    aria-describedby="{id}-hint"
    data-testid="access-token"
  />
  <span class={["hint", { needed: isNeeded }]} id="{id}-hint" aria-live="polite" data-testid="access-token-hint">
    {t(isNeeded ? "token-needed" : "token-hint")}
  </span>
</div>

<style>
  /* Focusing the field brings its hint into view too. */
  input {
    scroll-margin-bottom: 4.5rem;
  }

  .needed {
    color: var(--caution);
    font-weight: 550;
  }
</style>
