<!-- Whether a group's files are saved automatically, and where. -->
<script lang="ts">
  import type { AppError, GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { keepOnceChoice } from "../../files/keep_once";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Switch from "../Switch.svelte";
  import KeepOnceSwitch from "./KeepOnceSwitch.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const { api } = desk;
  let failure = $state.raw<AppError | null>(null);
  /** Whether the choice to keep files once is shown, before the folder is chosen. */
  let isSettingUp = $state(false);
  let keepOnce = $state(true);

  async function set(on: boolean): Promise<void> {
    if (isSettingUp || (on && keepOnceChoice(desk.view) === null)) isSettingUp = on;
    else if (on) await choose();
    else failure = await attempt(() => api.stopAutoSave({ group: group.id }));
  }

  async function choose(): Promise<void> {
    const choice = isSettingUp ? { keepOnce } : {};
    failure = await attempt(() => api.chooseAutoSave({ group: group.id, from: null, ...choice }));
    isSettingUp = false;
  }
</script>

<div>
  <Switch
    on={group.autoSave !== undefined || isSettingUp}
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
  {:else if isSettingUp}
    <div class="setup">
      <KeepOnceSwitch on={keepOnce} onchange={(on) => (keepOnce = on)} />
      <button type="button" class="button small primary" onclick={choose} data-testid="auto-save-set-up">
        {t("auto-save-choose")}
      </button>
    </div>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
</div>

<style>
  .setup {
    display: grid;
    justify-items: end;
    gap: 0.5rem;
  }

  p {
    justify-content: space-between;
    font-size: 0.875rem;
    overflow-wrap: anywhere;
  }
</style>
