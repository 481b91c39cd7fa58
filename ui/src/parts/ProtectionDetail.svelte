<!-- Explains why a member or its phones lack forward secrecy, if they do. -->
<script lang="ts">
  import type { GroupView, MemberView } from "../bindings";
  import { cleanName } from "../names";
  import { memberProtection, phoneProtection, protectionLabel, protectionReason } from "../protection";
  import { t } from "../text";

  interface Props {
    group: GroupView;
    member: MemberView;
  }
  const { group, member }: Props = $props();

  const own = $derived(memberProtection(group, member));
  const phones = $derived(
    member.phones.flatMap((name, index) => {
      const protection = phoneProtection(group, member, index);
      return protection === null ? [] : [{ name, protection }];
    }),
  );
</script>

{#if own !== null || phones.length > 0}
  <section class="card small stack" data-testid="protection-detail">
    {#if own !== null}
      <h4>{protectionLabel(own)}</h4>
      <p class="hint">{protectionReason(own, "computer")}</p>
    {/if}
    {#each phones as { name, protection }, index (index)}
      <h4><bdi>{cleanName(name)}</bdi><br />{protectionLabel(protection)}</h4>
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
