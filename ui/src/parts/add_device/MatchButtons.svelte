<!-- The answer to "do both screens show the same?", in the same words on every side. -->
<script lang="ts">
  import { t } from "../../text";

  interface Props {
    disabled: boolean;
    onanswer: (isMatch: boolean) => Promise<void>;
    /** Of the two buttons. */
    testids: [match: string, mismatch: string];
  }
  const { disabled, onanswer, testids }: Props = $props();
</script>

<div class="row">
  <button type="button" class="button primary" {disabled} onclick={() => onanswer(true)} data-testid={testids[0]}>
    {t("match-yes")}
  </button>
  <button type="button" class="button" {disabled} onclick={() => onanswer(false)} data-testid={testids[1]}>
    {t("match-no")}
  </button>
</div>

<style>
  .button {
    min-width: 9rem;
    min-height: 2.75rem;
  }
</style>
