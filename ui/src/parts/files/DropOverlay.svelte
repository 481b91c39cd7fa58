<!-- Covers the window while files are dragged over it, and says where they would go. -->
<script lang="ts">
  import { type Audience, audienceText, hasChooser, isEveryone } from "../../addressing/audience";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { t } from "../../text";
  import DropTargets from "../addressing/DropTargets.svelte";
  import Icon from "../Icon.svelte";

  const desk = useDesk();
  const target = $derived(desk.files.isForCode ? null : desk.files.target);
  const group = $derived(target === null ? null : desk.group(target.group));
  /** Who gets what is dropped beside the targets. */
  const usual: Audience = $derived.by(() => {
    if (target === null) return { kind: "chosen", to: [] };
    return target.hasChoice
      ? { kind: "chosen", to: desk.choices.to(target.group) }
      : desk.choices.audience(target.group);
  });
  const audience: Audience = $derived(desk.files.aimedAt === null ? usual : { kind: "chosen", to: desk.files.aimedAt });
  /** The name of the group or the devices, if that is settled. */
  const named = $derived.by(() => {
    if (group === null || audience.kind === "undecided") return null;
    if (!isEveryone(audience)) return audienceText(group, audience);
    return target?.hasChoice ? null : groupName(group);
  });
</script>

<section aria-label={t("attach")} data-testid="drop-overlay">
  {#if group !== null && hasChooser(group, usual)}
    <div class="card devices">
      <p class="label">{named === null ? t("attach-drop") : t("attach-title", { group: named })}</p>
      <DropTargets {group} {audience} />
      <p class="hint">{t("attach-drop-device")}</p>
    </div>
  {:else}
    <div class="card plain">
      <Icon name="attach" />
      <p class="label">{named === null ? t("attach-drop") : t("attach-drop-group", { group: named })}</p>
      <p class="hint">{t("attach-drop-about")}</p>
    </div>
  {/if}
</section>

<style>
  section {
    position: fixed;
    inset: 0;
    z-index: 9;
    display: flex;
    align-items: center;
    justify-content: center;
    padding: min(1.5rem, 2vmin);
    background: var(--veil);
    pointer-events: none;
  }

  .card {
    display: grid;
    justify-items: center;
    gap: 0.5rem;
    box-shadow: var(--shadow);
    text-align: center;
  }

  .plain {
    width: min(100%, 28rem);
    padding-block: 2.5rem;
    border: 0.125rem dashed var(--accent);
  }

  .plain > :global(svg.normal) {
    width: 2.5rem;
    height: 2.5rem;
    color: var(--accent);
  }

  .devices {
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    gap: min(0.75rem, 1.5vmin);
    width: min(100%, 46rem);
    max-height: 100%;
    padding: min(1.25rem, 2.5vmin);
  }

  /* One line, or the targets would move under the pointer when it changes. */
  .devices .label {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
