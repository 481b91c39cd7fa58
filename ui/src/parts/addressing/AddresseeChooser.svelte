<!-- Says who gets what is being written, and opens the list of devices unless that is fixed. -->
<script lang="ts">
  import { type Audience, audienceText, devicesWith, idsOf, isEveryone } from "../../addressing/audience";
  import type { GroupView } from "../../bindings";
  import { t } from "../../text";
  import Popover from "../conversation/Popover.svelte";
  import Icon from "../Icon.svelte";
  import AddresseeList from "./AddresseeList.svelte";

  interface Props {
    /** The id of the element that names the audience, to describe a text field with. */
    id: string;
    group: GroupView;
    audience: Audience;
    label?: string;
    disabled?: boolean;
    onchange: (to: string[]) => void;
    /** The list has closed. */
    onclose?: () => void;
    testid?: string;
  }
  const { id, group, audience, label, disabled = false, onchange, onclose, testid = "addressees" }: Props = $props();

  let button: HTMLButtonElement | undefined = $state();
  let listAt = $state.raw<DOMRect | null>(null);

  const to = $derived(idsOf(audience));
  const chosen = $derived(devicesWith(group, to).filter((device) => to.includes(device.id)));
  const unavailable = $derived(chosen.find(({ isAvailable }) => !isAvailable));
  const isFixed = $derived(audience.kind === "reply" || audience.kind === "edit");
  const isBlocked = $derived(
    audience.kind === "undecided" ||
      unavailable !== undefined ||
      (audience.kind === "reply" && audience.names?.length === 0),
  );
  const note = $derived.by(() => {
    if (audience.kind === "undecided") return t("to-undecided.about");
    if (audience.kind === "reply") return t("to-reply");
    return (unavailable ?? (chosen.length === 1 ? chosen[0] : undefined))?.note ?? null;
  });
  const icon = $derived.by(() => {
    if (isBlocked) return "failed";
    if (isEveryone(audience)) return "people";
    if (isFixed) return audience.kind === "reply" ? "reply" : "pen";
    return chosen.every((device) => device.icon === "phone") ? "phone" : "computer";
  });

  export function open(): void {
    listAt = button?.getBoundingClientRect() ?? null;
  }

  function handleClose(): void {
    if (listAt === null) return;
    listAt = null;
    onclose?.();
  }
</script>

{#snippet content()}
  <span class="visually-hidden">{label ?? t("to-label")}</span>
  <Icon name={icon} size="small" /><span class="names">{audienceText(group, audience)}</span>
{/snippet}

<div class={["chooser", { some: !isEveryone(audience), blocked: isBlocked }]}>
  <span class={["caption", { own: label !== undefined }]} aria-hidden="true">{label ?? t("to-label")}</span>
  {#if isFixed}
    <span class="pill" {id} data-testid={testid}>{@render content()}</span>
  {:else}
    <button
      type="button"
      class="pill"
      {id}
      bind:this={button}
      {disabled}
      onclick={open}
      aria-haspopup="dialog"
      aria-expanded={listAt !== null}
      aria-describedby={note === null ? undefined : `${id}-note`}
      data-testid={testid}
    >
      {@render content()}<Icon name="expand" size="small" />
    </button>
  {/if}
  {#if note !== null}
    <p class="hint" id="{id}-note" role={isBlocked ? "status" : undefined} data-testid="{testid}-note">{note}</p>
  {/if}
</div>
{#if listAt !== null && !isFixed}
  <Popover label={t("to-list")} at={listAt} onclose={handleClose}>
    {#snippet children(close)}
      <AddresseeList {group} to={audience.kind === "chosen" ? to : null} {onchange} ondone={close} />
    {/snippet}
  </Popover>
{/if}

<style>
  .chooser {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.25rem 0.5rem;
  }

  .caption:not(.own) {
    color: var(--ink-soft);
    font-size: 0.875rem;
  }

  .own {
    flex: 1 1 auto;
  }

  .pill {
    position: relative;
    display: inline-flex;
    align-items: center;
    gap: 0.375rem;
    max-width: calc(100% - 2.5rem);
    min-height: 1.875rem;
    padding: 0.125rem 0.625rem;
    border: 1px solid var(--edge);
    border-radius: 0.9375rem;
    background: var(--lift);
    color: var(--ink);
    font-size: 0.875rem;
    font-weight: 550;
    text-align: start;
  }

  .names {
    display: -webkit-box;
    overflow: hidden;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
  }

  .some .pill,
  button.pill:hover:not(:disabled) {
    border-color: var(--accent);
    background: var(--accent-tint);
    color: var(--accent-strong);
  }

  .blocked .pill {
    border-color: var(--caution);
    background: var(--caution-tint);
    color: var(--caution);
  }

  .hint {
    min-width: 0;
    overflow-wrap: anywhere;
  }

  .own ~ .hint {
    flex-basis: 100%;
  }

  .blocked .hint {
    color: var(--caution);
  }
</style>
