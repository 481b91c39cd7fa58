<!-- Which groups a phone sees. -->
<script lang="ts">
  import type { AppError } from "../../bindings/AppError";
  import type { PhoneSharingView } from "../../bindings/PhoneSharingView";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { isBeforePhones } from "../../phones";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";

  interface Props {
    title: string;
    sharing: PhoneSharingView;
    onchange: (sharing: PhoneSharingView) => Promise<void>;
  }
  const { title, sharing, onchange }: Props = $props();

  const id = $props.id();
  const desk = useDesk();
  const groups = $derived(desk.view?.groups ?? []);
  let failure = $state.raw<AppError | null>(null);
  /** What was chosen and isn't so yet: the next choice rests on it. */
  let wanted = $state.raw<PhoneSharingView | null>(null);
  const shown = $derived(wanted ?? sharing);

  async function choose(change: Partial<PhoneSharingView>): Promise<void> {
    const chosen = { ...shown, ...change };
    wanted = chosen;
    failure = await attempt(() => onchange(chosen));
    if (wanted === chosen) wanted = null;
  }

  function toggle(group: string, isSeen: boolean): void {
    const others = shown.groups.filter((one) => one !== group);
    void choose({ groups: isSeen ? [...others, group] : others });
  }
</script>

<fieldset data-testid="phone-sharing">
  <legend>{title}</legend>
  {#if failure}<ErrorText error={failure} />{/if}
  {#each groups as group (group.id)}
    {const hint = $derived(isBeforePhones(group) ? `${id}-${group.id}` : undefined)}
    <label class="check">
      <input type="checkbox" checked={shown.groups.includes(group.id)} onchange={(event) => toggle(group.id, event.currentTarget.checked)} aria-describedby={hint} data-testid="phone-group" data-group={group.id} />
      <bdi>{groupName(group)}</bdi>
    </label>
    {#if hint !== undefined}<p class="hint before" id={hint} data-testid="phone-group-before">{t("phone-sees-before")}</p>{/if}
  {:else}
    <p class="hint">{t("phone-sees-no-groups")}</p>
  {/each}
  <label class="check later">
    <input type="checkbox" checked={shown.later} onchange={(event) => choose({ later: event.currentTarget.checked })} data-testid="phone-later" />
    <span>{t("phone-sees-later")}</span>
  </label>
  <p class="hint">{t("phone-sees-about")}</p>
</fieldset>

<style>
  fieldset {
    display: grid;
    gap: 0.5rem;
    margin: 0;
    padding: 0;
    border: 0;
  }

  legend {
    margin-bottom: 0.375rem;
    padding: 0;
    font-weight: 600;
  }

  bdi {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .before {
    margin-inline-start: 1.75rem;
  }

  .later {
    padding-top: 0.5rem;
    border-top: 1px solid var(--line);
  }
</style>
