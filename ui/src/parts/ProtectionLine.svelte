<!-- Why a device lacks forward secrecy. No state looks like a warning: messages are encrypted in all of them. -->
<script lang="ts">
  import { protectionLabel, type Protection } from "../protection";

  interface Props {
    protection: Protection;
  }
  const { protection }: Props = $props();
</script>

<span class="hint" data-testid="protection" data-state={protection.state}>{protectionLabel(protection)}</span>
