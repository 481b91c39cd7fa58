<!-- Where this profile's data is, to be copied. -->
<script lang="ts">
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";

  interface Props {
    path: string;
  }
  const { path }: Props = $props();
</script>

<p class="label">{t("data-directory")}</p>
<div class="row">
  <code class="mono" data-testid="data-directory"><bdi>{path}</bdi></code>
  <CopyButton text={path} label={t("copy")} small />
</div>

<style>
  code {
    flex: auto;
    min-width: 0;
    word-break: break-all;
  }
</style>
