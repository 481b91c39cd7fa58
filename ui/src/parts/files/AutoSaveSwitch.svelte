<!-- Whether a group's files are saved automatically, and where. -->
<script lang="ts">
  import type { AppError, GroupJson } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";

  interface Props {
    group: GroupJson;
  }
  const { group }: Props = $props();

  const { files } = useDesk().api;
  let failure = $state.raw<AppError | null>(null);

  async function set(on: boolean): Promise<void> {
    failure = await attempt(() => (on ? files.chooseAutoSave(group.id, null) : files.stopAutoSave(group.id)));
  }
</script>

<div>
  <Switch
    on={group.autoSave !== undefined}
    label={t("auto-save")}
    hint={t("auto-save.about")}
    onchange={set}
    testid="auto-save"
  />
  {#if group.autoSave !== undefined}
    <p class="row">
      <bdi data-testid="auto-save-folder">{group.autoSave.folder}</bdi>
      <button type="button" class="link" onclick={() => set(true)} data-testid="auto-save-change">
        {t("auto-save-choose")}
      </button>
    </p>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
</div>

<style>
  p {
    justify-content: space-between;
    font-size: 0.875rem;
    overflow-wrap: anywhere;
  }
</style>
