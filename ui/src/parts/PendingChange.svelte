<!-- The devices for which the relay hasn't taken a change of members, such as a removal. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { cleanName } from "../names";
  import { rejectionText } from "../rejections";
  import { t } from "../text";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  /** Every change waits for a moment, which would only flicker. */
  const DELAY_MS = 1_000;
  const pending = $derived(group.waiting.filter((copy) => copy.hasManifest));
  const isPending = $derived(pending.length > 0);
  let isLate = $state(false);

  $effect(() => {
    isLate = false;
    if (!isPending) return undefined;
    const timer = setTimeout(() => (isLate = true), DELAY_MS);
    return () => clearTimeout(timer);
  });
</script>

{#if isPending && isLate}
  <div class="caution" role="status" data-testid="pending-change">
    <p><strong>{t("pending-title")}</strong><br />{t("pending-about")}</p>
    <ul>
      {#each pending as { member, name, rejection } (member)}
        <li>
          <bdi>{cleanName(name) || t("pending-unnamed")}</bdi>
          {#if !group.members.some(({ id }) => id === member)}({t("pending-former")}){/if}
          {#if rejection !== null}<p>{rejectionText(rejection, name)}</p>{/if}
        </li>
      {/each}
    </ul>
  </div>
{/if}

<style>
  .caution {
    font-size: 0.875rem;
  }

  ul {
    width: 100%;
  }

  li {
    padding-block: 0.25rem;
    border-top: 1px solid var(--caution);
  }

  bdi {
    font-weight: 600;
  }
</style>
