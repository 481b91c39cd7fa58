<!-- Names the addressees of a message that isn't for the whole group. -->
<script lang="ts">
  import { namesText } from "../../addressing/audience";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    names: string[];
  }
  const { names }: Props = $props();
</script>

<p data-testid="addressed">
  <Icon name="sending" size="small" /><span>{t("to-names", { names: namesText(names) })}</span>
</p>

<style>
  p {
    display: flex;
    gap: 0.25rem;
    padding-bottom: 0.125rem;
    color: var(--accent-strong);
    font-size: 0.8125rem;
    font-weight: 600;
    line-height: 1.25rem;
    overflow-wrap: anywhere;
  }

  p > :global(svg) {
    margin-top: 0.125rem;
  }
</style>
