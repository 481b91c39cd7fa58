<!-- Whether the relay on this computer serves a group, or why it can't. -->
<script lang="ts">
  import type { AppError, StandInState } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";

  interface Props {
    group: string;
    standIn: StandInState;
  }
  const { group, standIn }: Props = $props();

  const hints = { off: "about", on: "about", notPrivate: "open", proxied: "proxied" } as const;
  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);

  async function set(on: boolean): Promise<void> {
    failure = await attempt(() => desk.api.setStandIn({ group, on }));
  }
</script>

<Switch
  on={standIn === "on"}
  label={t("stand-in.here")}
  hint={t(`stand-in.${hints[standIn]}`)}
  disabled={standIn !== "on" && standIn !== "off"}
  onchange={set}
  testid="stand-in-switch"
/>
{#if failure}<ErrorText error={failure} />{/if}
