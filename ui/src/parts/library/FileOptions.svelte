<!-- Whether a group's files are downloaded and saved without asking. -->
<script lang="ts">
  import type { AppError, GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import AutoSaveSwitch from "../files/AutoSaveSwitch.svelte";
  import Switch from "../Switch.svelte";

  const { group }: { group: GroupView } = $props();

  const desk = useDesk();
  let failure = $state.raw<AppError | null>(null);

  async function setFetchAll(on: boolean): Promise<void> {
    failure = await attempt(() => desk.api.setFetchAll({ group: group.id, on }));
  }
</script>

<div class="stack">
  <Switch
    on={group.fetchesAllFiles}
    label={t("files-fetch-all")}
    hint={t("files-fetch-all.about")}
    onchange={setFetchAll}
    testid="fetch-all"
  />
  {#if failure}<ErrorText error={failure} />{/if}
  <AutoSaveSwitch {group} />
</div>
