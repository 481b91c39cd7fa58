<!-- The answer to "do both screens show the same?", in the same words on every side. -->
<script lang="ts">
  import { t } from "../../text";

  interface Props {
    /** The words or digits. A screen reader reads them with the button, as it may miss an announcement. */
    compared: string[];
    disabled: boolean;
    onanswer: (isMatch: boolean) => Promise<void>;
    /** Of the two buttons. */
    testids: [match: string, mismatch: string];
  }
  const { compared, disabled, onanswer, testids }: Props = $props();
  const id = $props.id();
</script>

<div class="row">
  <button
    type="button"
    class="button primary"
    {disabled}
    aria-describedby={id}
    onclick={() => onanswer(true)}
    data-testid={testids[0]}
  >
    {t("match-yes")}
  </button>
  <button type="button" class="button" {disabled} onclick={() => onanswer(false)} data-testid={testids[1]}>
    {t("match-no")}
  </button>
  <span {id} hidden>{compared.join(", ")}</span>
</div>

<style>
  .button {
    min-width: 9rem;
    min-height: 2.75rem;
  }
</style>
