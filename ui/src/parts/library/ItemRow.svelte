<!-- A file, a folder or a link in a list. The row names what a click does, and a menu has the rest. -->
<script lang="ts">
  import type { MessageView } from "../../bindings";
  import { clock } from "../../clock.svelte";
  import { controls } from "../../files/actions";
  import { addresseesOf, creditOf } from "../../files/credit";
  import { isFileMessage, joinFacts, offerSize } from "../../files/offer";
  import { isUnfinished, sentenceOf } from "../../files/status";
  import type { ItemActions } from "../../library/actions.svelte";
  import { type Item, leadingName } from "../../library/items";
  import { parseUrl } from "../../links";
  import { cleanName } from "../../names";
  import { formatRecent, formatShort, t } from "../../text";
  import FileName from "../files/FileName.svelte";
  import Icon from "../Icon.svelte";

  interface Props {
    item: Item;
    /** Undefined while it loads. */
    message: MessageView | undefined;
    /** The name of the device that it came from. */
    device: string;
    /** The words of the filter. */
    terms: string[];
    actions: ItemActions;
    tabindex: number;
  }
  const { item, message, device, terms, actions, tabindex }: Props = $props();

  const url = $derived(item.url === null ? null : parseUrl(item.url));
  const files = $derived(url === null && message !== undefined && isFileMessage(message) ? message : null);
  const transfer = $derived(files && actions.transferOf(files));
  const name = $derived(leadingName(item, terms));
  const isFolder = $derived(files?.items.find((one) => one.name === name)?.isFolder ?? false);
  const others = $derived((files?.itemCount ?? item.names.length) - 1);
  const rest = $derived(url === null && others > 0 ? t("files-more", { count: others }) : null);
  const title = $derived(url?.href ?? [cleanName(name, Infinity), rest ?? ""].join(" ").trim());
  const action = $derived.by(() => {
    if (url !== null) return t("transfer-open");
    if (files === null) return null;
    const primary = actions.primaryOf(files);
    return t(primary === null ? "files-details" : primary === "save" ? "save" : controls[primary].label);
  });
  const sentence = $derived(files && transfer && sentenceOf(files, transfer, Date.now() >= files.expiresAtMs)?.text);
  /** A transfer that is under way or has failed says so in place of the other facts. */
  const status = $derived(
    transfer !== null && (isUnfinished(transfer) || transfer.state === "failed") ? sentence : null,
  );
  const extra = $derived(files === null ? cleanName(item.note, Infinity) || null : offerSize(files));
  const label = $derived(
    joinFacts([title, ...creditOf(message ?? item), formatShort(item.storedAtMs), extra, sentence ?? null]),
  );
</script>

<div class="item" data-testid="files-row" data-state={transfer?.state}>
  <button
    type="button"
    class="bare"
    title={label}
    {tabindex}
    onclick={() => actions.activate(item)}
    data-testid="files-open"
  >
    <span class="square"><Icon name={url ? "link" : others > 0 ? "copy" : isFolder ? "folder" : "file"} /></span>
    <span class="name">
      {#if url !== null}
        <span class="address" dir="ltr" data-testid="files-url">
          <span class="host"><bdi>{url.host}</bdi></span><span class="path">
            {(url.pathname + url.search + url.hash).replace(/^\/$/, "")}
          </span>
        </span>
      {:else}
        <FileName {name} {isFolder} />{#if rest !== null}<span class="rest">{rest}</span>{/if}
      {/if}
    </span>
    <span class="about {transfer?.state ?? ''}">
      {#if message?.passedOnBy}<Icon name="history" size="small" />{/if}
      <span data-testid="files-facts">
        {status ??
          joinFacts([device, addresseesOf(message ?? {}), formatRecent(item.storedAtMs, clock.todayMs), extra])}
      </span>
    </span>
    <span class="action" data-testid="files-action">{action}</span>
  </button>
  <button
    type="button"
    class="icon-button"
    aria-label={t("transfer-action-of", { action: t("files-menu"), name: title })}
    aria-haspopup="menu"
    title={t("files-menu")}
    {tabindex}
    onclick={(event) => actions.openMenu(item, event.currentTarget)}
    data-testid="files-menu"
  >
    <Icon name="more" />
  </button>
</div>

<style>
  .item {
    display: flex;
    align-items: center;
    height: 100%;
  }

  button {
    outline-offset: -0.1875rem;
  }

  .bare {
    display: grid;
    flex: 1;
    grid-template: "square name name" auto "square about action" auto / auto minmax(0, 1fr) auto;
    align-content: center;
    gap: 0 0.625rem;
    min-width: 0;
    height: 100%;
    padding: 0 0.375rem;
    line-height: 1.35;
  }

  .square {
    display: grid;
    grid-area: square;
    align-self: center;
    place-items: center;
    width: 2.25rem;
    height: 2.25rem;
    border: 1px solid var(--accent-line);
    border-radius: var(--radius-small);
    background: var(--lift);
    color: var(--accent);
  }

  .name,
  .address,
  .about {
    display: flex;
    align-items: center;
    min-width: 0;
    white-space: nowrap;
  }

  .name {
    grid-area: name;
    gap: 0.25rem;
    font-size: 0.9375rem;
    font-weight: 600;
  }

  .host,
  .path,
  .rest,
  .about span {
    overflow: hidden;
    text-overflow: ellipsis;
  }

  /* A long host loses its beginning, because its end says whose it is. */
  .host {
    flex: none;
    max-width: 100%;
    direction: rtl;
  }

  .path,
  .rest {
    color: var(--ink-soft);
    font-weight: 400;
  }

  .rest {
    flex-shrink: 100;
  }

  .about {
    grid-area: about;
    gap: 0.25rem;
    color: var(--ink-soft);
    font-size: 0.8125rem;
    font-variant-numeric: tabular-nums;
  }

  .waiting,
  .paused {
    color: var(--caution);
  }

  .failed {
    color: var(--bad);
  }

  .action {
    grid-area: action;
    align-self: center;
    color: var(--accent);
    font-size: 0.8125rem;
    font-weight: 550;
  }

  .icon-button {
    min-width: 2rem;
  }

  /* The panel is wide where it replaces the conversation, and in a large window. */
  @media (min-width: 32rem) and (max-width: 66rem), (min-width: 90rem) {
    .bare {
      grid-template-areas: "square name action" "square about action";
    }
  }
</style>
