<!-- What takes the space in each group, and the two ways to free some. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { AppError, FileSpace, GroupStorage, RemainingCopy } from "../../bindings";
  import { useDesk } from "../../desk";
  import { keepOnceChoice } from "../../files/keep_once";
  import { joinFacts } from "../../files/offer";
  import { groupName } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { formatBytes, t } from "../../text";
  import ConfirmDialog from "../ConfirmDialog.svelte";
  import Notice from "../Notice.svelte";
  import Switch from "../Switch.svelte";
  import RemainingCopies from "./RemainingCopies.svelte";
  import Section from "./Section.svelte";

  const desk = useDesk();
  const { api } = desk;
  /** Null while the app measures them or drops copies. */
  let groups = $state.raw<GroupStorage[] | null>(null);
  let freedBytes = $state<number | null>(null);
  /** What freeing space has left. */
  let left = $state.raw<FileSpace | null>(null);
  let freeButton = $state<HTMLElement>();
  let asking = $state<"keepOnce" | "free" | null>(null);
  let failure = $state.raw<AppError | null>(null);

  const usedBytes = $derived(groups?.reduce((sum, { fileBytes }) => sum + fileBytes, 0) ?? null);

  onMount(() => void measure());

  /** Runs `free`, which returns the bytes that it has freed, and then measures the groups. */
  async function measure(free?: () => Promise<number>): Promise<void> {
    groups = null;
    failure = await attempt(async () => {
      freedBytes = (await free?.()) ?? null;
      ({ groups } = await api.storage());
    });
  }

  async function switchKeepOnce(on: boolean): Promise<void> {
    if (on) asking = "keepOnce";
    else failure = await attempt(() => api.setKeepOnce({ on: false }));
  }

  async function keepOnce(): Promise<void> {
    await api.setKeepOnce({ on: true });
    left = null;
    // Hashing a year of photos takes minutes, so the dialog doesn't wait for it.
    void measure(api.dropDueCopies);
  }

  async function freeDuplicates(): Promise<number> {
    left = await api.freeFileSpace();
    return left.freedBytes;
  }

  function forget(copy: RemainingCopy): void {
    if (left === null) return;
    const remaining = left.remaining.filter((one) => one !== copy);
    left = { ...left, remaining, remainingCount: left.remainingCount - 1 };
    freeButton?.focus({ preventScroll: true });
    void measure(() => Promise.resolve(copy.bytes));
  }

  function factsOf(group: string): string {
    const storage = groups?.find((one) => one.group === group);
    if (storage === undefined) return groups === null && failure === null ? t("storage-checking") : "";
    const { messageBytes, fileBytes, freeableBytes } = storage;
    return joinFacts([
      t("storage-messages", { size: formatBytes(messageBytes) }),
      t("storage-copies", { size: formatBytes(fileBytes) }),
      freeableBytes > 0 ? t("storage-freeable", { size: formatBytes(freeableBytes) }) : null,
    ]);
  }
</script>

<Section title={t("storage-title")} {failure} testid="settings-storage">
  <Switch
    on={keepOnceChoice(desk.view) === true}
    label={t("keep-once")}
    hint="{t('keep-once.about')} {t('keep-once.warning')}"
    onchange={switchKeepOnce}
    testid="keep-once"
  />
  <!-- The rows are there before their figures, so that the sections below don't move. -->
  <ul>
    {#each desk.view?.groups ?? [] as group (group.id)}
      <li data-testid="group-storage">
        <bdi class="label">{groupName(group)}</bdi>
        <span class="hint">{factsOf(group.id)}</span>
      </li>
    {/each}
  </ul>
  <div class="row">
    <p data-testid="space-used">{usedBytes === null ? "" : t("space-used", { size: formatBytes(usedBytes) })}</p>
    <button
      bind:this={freeButton}
      type="button"
      class="button"
      disabled={usedBytes === 0}
      onclick={() => (asking = "free")}
      data-testid="free-space"
    >
      {t("space-free")}
    </button>
  </div>
  {#if freedBytes !== null}
    <Notice
      text={t("space-freed", { size: formatBytes(freedBytes) })}
      onclose={() => (freedBytes = null)}
      testid="space-freed"
    />
  {/if}
  {#if left !== null && left.remainingCount > 0}
    <RemainingCopies copies={left.remaining} count={left.remainingCount} onremoved={forget} />
  {/if}
</Section>
{#if asking === "keepOnce"}
  <ConfirmDialog
    title={t("keep-once.title")}
    warning={t("keep-once.warning")}
    does={[t("keep-once.about")]}
    doesNot={[t("space-free-not"), t("keep-once.not")]}
    confirm={t("keep-once")}
    run={keepOnce}
    onclose={() => (asking = null)}
  />
{:else if asking === "free"}
  <ConfirmDialog
    title={t("space-free-title")}
    warning={t("space-free-warning")}
    does={[t("space-free-does")]}
    doesNot={[t("space-free-not"), t("space-free-not-last")]}
    confirm={t("space-free-go")}
    run={() => Promise.resolve(void measure(freeDuplicates))}
    onclose={() => (asking = null)}
  />
{/if}

<style>
  ul {
    display: grid;
    gap: 0.5rem;
  }

  li {
    display: grid;
    justify-items: start;
    overflow-wrap: anywhere;
  }

  .row {
    justify-content: space-between;
  }
</style>
