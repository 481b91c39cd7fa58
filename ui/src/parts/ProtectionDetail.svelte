<!-- Explains the forward secrecy of a member and of its phones. -->
<script lang="ts">
  import type { GroupJson, MemberView } from "../bindings";
  import { cleanName } from "../names";
  import { memberProtection, phoneProtection, protectionLabel, protectionReason } from "../protection";
  import { t } from "../text";

  interface Props {
    group: GroupJson;
    member: MemberView;
  }
  const { group, member }: Props = $props();

  const own = $derived(memberProtection(group, member));
</script>

{#if own !== null || member.phones.length > 0}
  <section class="card small stack" data-testid="protection-detail">
    {#if own !== null}
      <h4>{protectionLabel(own)}</h4>
      <p class="hint">{protectionReason(own, "computer")}</p>
    {/if}
    {#each member.phones as phone, index (index)}
      {@const protection = phoneProtection(group, member, index)}
      <h4><bdi>{cleanName(phone)}</bdi><br />{protectionLabel(protection)}</h4>
      <p class="hint">{protectionReason(protection, "phone")}</p>
    {/each}
    <p class="hint about">{t("protection-about")}</p>
  </section>
{/if}

<style>
  .about {
    padding-top: 0.75rem;
    border-top: 1px solid var(--line);
  }
</style>
