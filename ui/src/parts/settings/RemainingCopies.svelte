<!-- The copies that freeing space has left. Each can be removed by its name. -->
<script lang="ts">
  import { tick } from "svelte";
  import type { RemainingCopy } from "../../bindings";
  import { joinFacts } from "../../files/offer";
  import { cleanName } from "../../names";
  import { formatBytes, t } from "../../text";
  import FileName from "../files/FileName.svelte";
  import RemoveCopy from "../files/RemoveCopy.svelte";

  interface Props {
    /** The largest of them. */
    copies: RemainingCopy[];
    count: number;
    onremoved: (copy: RemainingCopy) => void;
  }
  const { copies, count, onremoved }: Props = $props();

  let removing = $state.raw<RemainingCopy | null>(null);

  const othersOf = ({ itemCount }: RemainingCopy) => (itemCount > 1 ? t("files-more", { count: itemCount - 1 }) : null);
  const titleOf = (copy: RemainingCopy) => [cleanName(copy.name, Infinity), othersOf(copy) ?? []].flat().join(" ");
  const groupOf = ({ groupName }: RemainingCopy) => cleanName(groupName) || t("group-unnamed");

  async function removed(copy: RemainingCopy): Promise<void> {
    // The dialog closes first, so that its button gets the focus back before that button goes.
    removing = null;
    await tick();
    onremoved(copy);
  }
</script>

<div class="remaining" data-testid="remaining-copies">
  <div>
    <h3 class="label">{t("space-remaining", { count })}</h3>
    <p class="hint">{t("space-remaining.about")}</p>
  </div>
  <ul>
    {#each copies as copy (`${copy.group} ${copy.position}`)}
      <li data-testid="remaining-copy">
        <div class="words">
          <FileName name={copy.name} />
          <p class="hint">{joinFacts([othersOf(copy), formatBytes(copy.bytes), groupOf(copy)])}</p>
        </div>
        <button
          type="button"
          class="button small"
          aria-label={t("transfer-action-of", { action: t("files-remove.menu"), name: titleOf(copy) })}
          onclick={() => (removing = copy)}
          data-testid="remove-copy"
        >
          {t("files-remove.menu")}
        </button>
      </li>
    {/each}
    {#if count > copies.length}<li class="hint">{t("files-more", { count: count - copies.length })}</li>{/if}
  </ul>
</div>
{#if removing !== null}
  <RemoveCopy
    group={removing.group}
    position={removing.position}
    name={titleOf(removing)}
    onremoved={removed.bind(null, removing)}
    onclose={() => (removing = null)}
  />
{/if}

<style>
  .remaining,
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 0.5rem;
  }

  h3 {
    font-size: 1rem;
  }

  li {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.25rem 0.75rem;
  }

  .words {
    flex: 1 1 10rem;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
