<!-- Whether a device is reachable, and what waits for it. A device that is off is no warning. -->
<script lang="ts">
  import type { DeviceState } from "../bindings";
  import { clock } from "../clock.svelte";
  import { reachLabel, waitingLabels } from "../devices";

  interface Props {
    device: DeviceState;
  }
  const { device }: Props = $props();
</script>

<span class="hint lines" data-testid="device-state" data-reach={device.reach}>
  <span class={device.reach}>{reachLabel(device, clock.nowMs)}</span>
  {#each waitingLabels(device) as label (label)}<span>{label}</span>{/each}
</span>

<style>
  .lines {
    display: grid;
    gap: 0.25rem;
  }

  .reachable {
    color: var(--good);
  }
</style>
