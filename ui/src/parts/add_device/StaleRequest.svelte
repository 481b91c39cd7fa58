<!-- Reports a device that tried to join with an invitation that was no longer valid. -->
<script lang="ts" module>
  import { SvelteMap } from "svelte/reactivity";

  /** The report that was closed in each group. */
  const dismissed = new SvelteMap<string, string>();
</script>

<script lang="ts">
  import type { GroupView } from "../../bindings/GroupView";
  import { useDesk } from "../../desk";
  import { cleanName } from "../../names";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
    /** Whether it leads to a new code; the page that shows one needs no such button. */
    offersCode?: boolean;
  }
  const { group, offersCode = false }: Props = $props();

  const staleKeys = { accepted: "request-stale-accepted", closed: "request-stale-closed" } as const;
  const desk = useDesk();
  const request = $derived(group.staleRequest);
  const key = $derived(JSON.stringify(request));

  $effect(() => {
    if (request === null) dismissed.delete(group.id);
  });
</script>

{#if request !== null && dismissed.get(group.id) !== key}
  <div class="caution" role="status" data-testid="stale-request">
    <p>{t(staleKeys[request.spent], { name: cleanName(request.name) })}</p>
    {#if offersCode}
      <button
        type="button"
        class="button small"
        onclick={() => {
          desk.go({ at: "pair", group: group.id, tab: "computer" });
        }}
        data-testid="stale-new-code"
      >
        {t("code-new")}
      </button>
    {/if}
    <button type="button" class="icon-button" aria-label={t("close")} onclick={() => dismissed.set(group.id, key)}>
      <Icon name="close" />
    </button>
  </div>
{/if}

<style>
  .caution {
    margin-top: 0.5rem;
    padding-block: 0.25rem;
  }
</style>
