<!-- Covers the window while files are dragged over it, and says where they would go. -->
<script lang="ts">
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  const desk = useDesk();
  const target = $derived(desk.files.isForCode ? null : desk.files.target);
  const group = $derived(target === null || target.hasChoice ? null : desk.group(target.group));
</script>

<section aria-label={t("attach")} data-testid="drop-overlay">
  <div class="card">
    <Icon name="attach" />
    <p class="label">{group === null ? t("attach-drop") : t("attach-drop-group", { group: groupName(group) })}</p>
    <p class="hint">{t("attach-drop-about")}</p>
  </div>
</section>

<style>
  section {
    position: fixed;
    inset: 0;
    z-index: 9;
    display: grid;
    place-items: center;
    padding: 1.5rem;
    background: var(--veil);
    pointer-events: none;
  }

  .card {
    display: grid;
    justify-items: center;
    gap: 0.5rem;
    width: min(100%, 28rem);
    padding-block: 2.5rem;
    border: 0.125rem dashed var(--accent);
    box-shadow: var(--shadow);
    text-align: center;
  }

  .card > :global(svg.normal) {
    width: 2.5rem;
    height: 2.5rem;
    color: var(--accent);
  }
</style>
