<!-- A target for everyone and for each device. Nothing scrolls during a drag, so all of them shrink to fit. -->
<script lang="ts">
  import { type Audience, devicesOf, isChoiceOf } from "../../addressing/audience";
  import { EVERYONE } from "../../addressing/drop_targets";
  import type { GroupView } from "../../bindings";
  import { groupName } from "../../groups";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
    /** Who would get the files if they were dropped now. */
    audience: Audience;
  }
  const { group, audience }: Props = $props();

  /** With more devices, the targets get narrower too. */
  const WIDE_MAX = 15;
  const devices = $derived(devicesOf(group));
</script>

<ul class={{ dense: devices.length > WIDE_MAX }}>
  <li data-drop-to={EVERYONE} data-aimed={isChoiceOf(audience, [])} data-testid="drop-target">
    <div>
      <Icon name="people" />
      <span class="label">{t("to-everyone")}</span>
      <bdi class="hint">{groupName(group)}</bdi>
    </div>
  </li>
  {#each devices as { id, label, icon, note, isAvailable } (id)}
    <li
      class={{ unavailable: !isAvailable }}
      data-drop-to={id}
      data-device={label}
      data-aimed={audience.kind === "chosen" && audience.to.includes(id)}
      data-testid="drop-target"
    >
      <div>
        <Icon name={icon} />
        <bdi class="label">{label}</bdi>
        {#if note !== null}<span class="hint">{isAvailable ? note : t("to-outdated.short")}</span>{/if}
      </div>
    </li>
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(10rem, 40%), 1fr));
    grid-auto-rows: minmax(0, 8rem);
    width: 100%;
    min-height: 0;
  }

  .dense {
    grid-template-columns: repeat(auto-fit, minmax(min(8rem, 25%), 1fr));
  }

  /* The space between targets belongs to them, so that a drop can't fall through it. */
  li {
    container-type: size;
    pointer-events: auto;
  }

  div {
    display: flex;
    flex-direction: column;
    align-items: center;
    justify-content: center;
    gap: 0.125rem;
    height: calc(100% - 0.25rem);
    margin: 0.125rem;
    padding-inline: 0.375rem;
    overflow: hidden;
    border: 0.125rem dashed var(--edge);
    border-radius: var(--radius);
    background: var(--lift);
    line-height: 1.25;
  }

  div > :global(svg.normal) {
    width: 2rem;
    height: 2rem;
  }

  .label,
  .hint {
    flex: none;
    max-width: 100%;
    overflow: hidden;
    text-align: center;
    text-overflow: ellipsis;
  }

  .label {
    white-space: nowrap;
  }

  .hint {
    max-height: 2.5em;
    font-size: 0.8125rem;
  }

  .unavailable div {
    border-color: var(--line);
    background: none;
    color: var(--ink-soft);
  }

  [data-aimed="true"] div {
    border: 0.125rem solid var(--accent);
    background: var(--accent);
    color: var(--on-accent);
  }

  [data-aimed="true"] .hint {
    color: inherit;
  }

  @container (max-height: 6.5rem) {
    div > :global(svg.normal) {
      display: none;
    }
  }

  @container (max-height: 4rem) {
    div {
      gap: 0;
      border-radius: var(--radius-small);
    }

    .hint {
      font-size: 0.75rem;
      white-space: nowrap;
    }
  }

  @container (max-height: 2.75rem) {
    .hint {
      display: none;
    }

    .label {
      font-size: 0.8125rem;
    }
  }
</style>
