<!-- Says that a private relay doesn't serve this device, and offers to enter a token. -->
<script lang="ts">
  import type { GroupView } from "../../bindings/GroupView";
  import { rejectionAction, rejectionText } from "../../rejections";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";
  import EnterToken from "./EnterToken.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  let isEntering = $state(false);
</script>

{#if group.rejection !== null}
  <div class="caution" data-testid="access-rejected">
    <Icon name="lock" />
    <p role="status"><strong>{rejectionText(group.rejection, null)}</strong><br />{rejectionAction(group.rejection)}</p>
    <button type="button" class="button small" onclick={() => (isEntering = true)} data-testid="fix-access">
      {t("token-enter")}
    </button>
  </div>
{/if}
{#if isEntering}<EnterToken group={group.id} onclose={() => (isEntering = false)} />{/if}

<style>
  .caution {
    margin-top: 0.5rem;
  }
</style>
