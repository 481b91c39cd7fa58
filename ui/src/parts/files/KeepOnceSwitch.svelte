<!-- The switch for keeping each file only once. It never appears without its warning. -->
<script lang="ts">
  import { t } from "../../text";
  import Switch from "../Switch.svelte";

  interface Props {
    on: boolean;
    onchange: (on: boolean) => void;
  }
  const { on, onchange }: Props = $props();
</script>

<Switch
  {on}
  label={t("keep-once")}
  hint="{t('keep-once.about')} {t('keep-once.warning')}"
  {onchange}
  testid="keep-once"
/>
