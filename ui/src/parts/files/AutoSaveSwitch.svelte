<!-- Whether a group's files are saved automatically, and where. -->
<script lang="ts">
  import type { AppError, GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const { api } = useDesk();
  let failure = $state.raw<AppError | null>(null);

  async function set(on: boolean): Promise<void> {
    if (on) await choose();
    else failure = await attempt(() => api.stopAutoSave({ group: group.id }));
  }

  async function choose(): Promise<void> {
    failure = await attempt(() => api.chooseAutoSave({ group: group.id, from: null }));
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
      <button type="button" class="link" onclick={choose} data-testid="auto-save-change">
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
