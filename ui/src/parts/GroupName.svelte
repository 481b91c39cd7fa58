<!-- The group's name, and a field to change it for every member. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { canPair, groupName } from "../groups";
  import { t } from "../text";
  import EditableName from "./EditableName.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  let editable: EditableName | undefined = $state();

  $effect(() => {
    if (desk.groupAction !== "rename") return;
    desk.groupAction = null;
    void editable?.edit();
  });

  async function rename(name: string): Promise<void> {
    await desk.api.renameGroup({ group: group.id, name });
    desk.say(t("group-renamed", { group: name }));
  }
</script>

<EditableName bind:this={editable} of="group" name={group.name} shown={groupName(group)} label={t("group-name")} hint={t("group-name-hint")} action={canPair(group) ? t("group-rename") : null} {rename} />
