<!-- The page on which a code or link is entered, to join a new group or an earlier one again. -->
<script lang="ts">
  import { useDesk } from "../desk";
  import { canRejoin, groupName } from "../groups";
  import { t } from "../text";
  import EnterCode from "../parts/EnterCode.svelte";
  import PageHead from "../parts/PageHead.svelte";

  interface Props {
    /** The group whose entry the join continues. */
    group: string | null;
    /** What a link brought along. */
    invitation: string;
  }
  const { group, invitation }: Props = $props();

  const desk = useDesk();
  const known = $derived(desk.group(group));
  const isAgain = $derived(known !== null && canRejoin(known));

  function leave(): void {
    desk.go(group === null ? { at: "start" } : { at: "group", group });
  }
</script>

<main class="sheet-page stack" aria-labelledby="page-title" data-testid="join-form">
  <PageHead
    title={known !== null && isAgain ? t("join-again-title", { group: groupName(known) }) : t("way-join")}
    onback={leave}
  />
  <p>
    {t("enter-how")}
    {#if isAgain}{t("join-again-about")}{/if}
  </p>
  {#key invitation}<EnterCode {group} {invitation} />{/key}
</main>
