<!-- The group's name, and a field to change it for every member. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { AppError } from "../bindings/AppError";
  import type { GroupView } from "../bindings/GroupView";
  import { useDesk } from "../desk";
  import { canPair, groupName } from "../groups";
  import { nameProblem } from "../name_problem";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import NameField from "./NameField.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  let typed = $state<string | null>(null);
  let failure = $state.raw<AppError | null>(null);
  let field: HTMLInputElement | undefined = $state();
  let opener: HTMLButtonElement | undefined = $state();
  const problem = $derived(nameProblem(typed ?? ""));

  $effect(() => {
    if (desk.groupAction !== "rename") return;
    desk.groupAction = null;
    void edit();
  });

  async function edit(): Promise<void> {
    typed = group.name;
    await tick();
    field?.focus();
    field?.select();
  }

  async function end(): Promise<void> {
    typed = null;
    failure = null;
    await tick();
    opener?.focus();
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    const name = typed?.trim() ?? "";
    if (problem !== null) return;
    failure = await attempt(() => desk.api.renameGroup(group.id, name));
    if (failure !== null) return;
    desk.say(t("group-renamed", { group: name }));
    await end();
  }

  function handleKey(event: KeyboardEvent): void {
    if (event.key !== "Escape") return;
    event.preventDefault();
    void end();
  }
</script>

{#if typed === null}
  <div class="shown">
    <p><span class="hint">{t("group-name")}</span><bdi>{groupName(group)}</bdi></p>
    {#if canPair(group)}
      <button type="button" class="icon-button" bind:this={opener} aria-label={t("group-rename")} title={t("group-rename")} onclick={edit} data-testid="rename-group">
        <Icon name="pen" />
      </button>
    {/if}
  </div>
{:else}
  <form class="stack" onsubmit={save}>
    <NameField bind:value={typed} bind:field label={t("group-name")} hint={t("group-name-hint")} onkeydown={handleKey} testid="group-name" />
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      <button type="submit" class="button primary" disabled={problem !== null} data-testid="save-group-name">{t("save")}</button>
      <button type="button" class="button" onclick={end}>{t("cancel")}</button>
    </div>
  </form>
{/if}

<style>
  .shown {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 0.5rem;
  }

  p {
    display: grid;
    font-weight: 600;
  }

  .hint {
    font-weight: 400;
  }
</style>
