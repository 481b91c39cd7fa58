<!-- This device's name, and a field to change it in all its groups. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { t } from "../text";
  import EditableName from "./EditableName.svelte";

  const desk = useDesk();
  const name = $derived(desk.view?.deviceName ?? "");

  async function rename(to: string): Promise<void> {
    await desk.api.renameDevice({ name: to });
    // The forms for a new group would offer what was typed on the first screen.
    desk.typedName = null;
    desk.say(t("device-renamed", { name: to }));
  }
</script>

<EditableName
  of="device"
  {name}
  shown={cleanName(name)}
  label={t("name-label")}
  hint={t("name-hint")}
  action={t("device-rename")}
  {rename}
/>
