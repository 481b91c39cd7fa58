<!-- One file or folder in the preview: what it is, what is wrong with it, and the way to take it out. -->
<script lang="ts">
  import { sizeLine } from "../../files/offer";
  import type { Row } from "../../files/attachments.svelte";
  import { cleanName } from "../../names";
  import { errorText, t } from "../../text";
  import Icon from "../Icon.svelte";
  import ChangeList from "./ChangeList.svelte";
  import FileIcon from "./FileIcon.svelte";
  import FileName from "./FileName.svelte";

  interface Props {
    row: Row;
    /** Whether it is the only one, so that there is room for its image. */
    isAlone: boolean;
    disabled: boolean;
    onremove: () => void;
    onskip: () => void;
  }
  const { row, isAlone, disabled, onremove, onskip }: Props = $props();

  const { name, isFolder, preview, changes, failure } = $derived(row);
  const thumbnail = $derived(preview?.thumbnail ?? null);
  const canSkip = $derived(
    isFolder && !row.skipsUnreadable && ["unreadable", "nameNotUnicode"].includes(String(failure?.args["kind"])),
  );

  /** What can hold up the whole preview must not be scrolled out of sight. */
  function showProblem(element: HTMLElement): void {
    if (failure !== null || preview?.mayKeepLocation) element.scrollIntoView({ block: "nearest" });
  }
</script>

<li data-testid="attachment" {@attach showProblem}>
  {#if isAlone && thumbnail !== null}<img src={thumbnail} alt="" draggable="false" />{/if}
  <div class="line">
    {#if !isAlone || thumbnail === null}<FileIcon icon={isFolder ? "folder" : "file"} src={thumbnail} />{/if}
    <div class="words">
      <span class="label"><FileName {name} {isFolder} /></span>
      {#if failure !== null}
        {const { what, why, action, code } = $derived(errorText(failure))}
        <span class="hint" role="alert" data-testid="attachment-error" data-code={code}>
          <strong>{what}</strong>
          {#if failure.path && isFolder}<bdi class="mono">{cleanName(failure.path, Infinity)}</bdi>{/if}
          {why}
          {action}
        </span>
        {#if canSkip}
          <button type="button" class="button small skip" {disabled} onclick={onskip} data-testid="attachment-skip">
            {t("attach-skip-unreadable")}
          </button>
        {/if}
      {:else if preview === null}
        <span class="hint">{t("attach-measuring")}</span>
      {:else}
        <span class="hint" data-testid="attachment-size">
          {sizeLine(preview.bytes, isFolder ? preview.files : null)}
        </span>
        {#if changes !== null}<div data-testid="attachment-skipped"><ChangeList {changes} /></div>{/if}
        {#if preview.mayKeepLocation}
          <span class="hint note" role="alert" data-testid="attachment-location">
            {t(isFolder ? "attach-location-folder" : "attach-location-kept")}
          </span>
        {/if}
      {/if}
    </div>
    <button
      type="button"
      class="icon-button"
      aria-label={t("transfer-action-of", { action: t("attach-remove"), name: cleanName(name, Infinity) })}
      title={t("attach-remove")}
      {disabled}
      onclick={onremove}
      data-testid="attachment-remove"
    >
      <Icon name="trash" />
    </button>
  </div>
</li>

<style>
  img {
    display: block;
    width: 100%;
    height: min(13rem, 28vh);
    margin-bottom: 0.5rem;
    border-radius: var(--radius-small);
    background: var(--desk);
    object-fit: scale-down;
  }

  .line {
    display: flex;
    align-items: start;
    gap: 0.75rem;
  }

  .words {
    display: grid;
    flex: 1;
    grid-template-columns: minmax(0, 1fr);
    min-width: 0;
    line-height: 1.4;
  }

  .skip {
    justify-self: start;
    margin-top: 0.375rem;
  }

  .note {
    color: var(--caution);
  }

  strong,
  .mono {
    display: block;
  }

  strong {
    color: var(--bad);
    font-weight: 650;
  }
</style>
