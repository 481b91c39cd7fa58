<!-- Asks a profile once whether its relay should serve a group that depends on another computer. -->
<script lang="ts">
  import type { GroupView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { standInArgs } from "../../relays/words";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";

  interface Props {
    group: GroupView;
    onanswered: () => void;
  }
  const { group, onanswered }: Props = $props();

  const desk = useDesk();
  let busy = $state(false);

  async function answer(on: boolean): Promise<void> {
    busy = true;
    onanswered();
    desk.trouble = await attempt(() => desk.api.setStandIn({ group: group.id, on }));
    busy = false;
  }
</script>

{#if group.standInOffer !== undefined}
  <div class="notice" data-testid="stand-in-question">
    <div class="words">
      <p class="label">{t("stand-in.question", standInArgs(group.standInOffer.host))}</p>
      <p class="hint">{t("stand-in.about")}</p>
    </div>
    <div class="row">
      <button
        type="button"
        class="button small"
        disabled={busy}
        onclick={() => answer(false)}
        data-testid="stand-in-no"
      >
        {t("stand-in.no")}
      </button>
      <button
        type="button"
        class="button small primary"
        disabled={busy}
        onclick={() => answer(true)}
        data-testid="stand-in-yes"
      >
        {t("stand-in.yes")}
      </button>
    </div>
  </div>
{/if}

<style>
  .notice {
    flex-wrap: wrap;
    justify-content: end;
    margin-top: 0.5rem;
    padding-block: 0.625rem;
  }

  .words {
    flex: 1 1 26rem;
  }
</style>
