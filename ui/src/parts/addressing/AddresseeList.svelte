<!-- Everyone, and each device. Its name chooses it alone, and its box adds it to the others. -->
<script lang="ts">
  import { onMount, tick } from "svelte";
  import { devicesWith } from "../../addressing/audience";
  import type { GroupView } from "../../bindings";
  import { t } from "../../text";
  import Icon from "../Icon.svelte";

  interface Props {
    group: GroupView;
    /** Null while nothing is chosen, not even everyone. */
    to: string[] | null;
    onchange: (to: string[]) => void;
    ondone: () => void;
  }
  const { group, to, onchange, ondone }: Props = $props();

  let list: HTMLElement | undefined = $state();
  // svelte-ignore state_referenced_locally
  const first = to ?? [];
  const ids = $derived(to ?? []);
  /** A device that has left stays listed once its box is cleared, so that the focus isn't lost. */
  const devices = $derived(devicesWith(group, [...new Set([...first, ...ids])]));

  // After the dialog has opened, which gives the focus to its first button. Without a choice no
  // button has it, so that a second Enter doesn't choose everyone.
  onMount(() => void tick().then(() => (list?.querySelector<HTMLElement>('[aria-current="true"]') ?? list)?.focus()));

  function choose(only: string[]): void {
    onchange(only);
    ondone();
  }

  /** The last box stays ticked, because no device would mean everyone. */
  function toggle(id: string, box: HTMLInputElement, isAvailable: boolean): void {
    const wanted = ids.includes(id) ? ids.filter((other) => other !== id) : isAvailable ? [...ids, id] : ids;
    if (wanted.length === 0 || wanted === ids) box.checked = ids.includes(id);
    else onchange(wanted);
  }

  function handleKey(event: KeyboardEvent & { currentTarget: HTMLElement }): void {
    const { key, target, currentTarget } = event;
    const isBox = target instanceof HTMLInputElement;
    const rows = [...currentTarget.querySelectorAll("li")];
    const at = rows.findIndex((row) => target instanceof Node && row.contains(target));
    const steps: Record<string, number> = { ArrowDown: at + 1, ArrowUp: Math.max(at, 0) - 1, Home: 0, End: -1 };
    const step = steps[key];
    const isSideways = key === "ArrowLeft" || key === "ArrowRight";
    if (key === "Enter" && isBox) ondone();
    else if (step !== undefined || isSideways) {
      const row = rows.at((step ?? at) % rows.length);
      (
        row?.querySelector<HTMLElement>(isBox === isSideways ? "button" : "input") ?? row?.querySelector("button")
      )?.focus();
    } else return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<ul bind:this={list} tabindex="-1" aria-label={t("to-list")} onkeydown={handleKey} data-testid="addressee-list">
  <li class={{ chosen: to?.length === 0 }}>
    <button
      type="button"
      class="bare"
      aria-current={to?.length === 0}
      onclick={() => choose([])}
      data-testid="to-everyone"
    >
      <Icon name="people" />
      <span class="words">
        <span class="label">{t("to-everyone")}</span> <span class="hint">{t("to-everyone.about")}</span>
      </span>
      {#if to?.length === 0}<Icon name="check" />{/if}
    </button>
  </li>
  {#each devices as { id, name, label, icon, note, isAvailable } (id)}
    {const isChosen = $derived(ids.includes(id))}
    <li class={{ chosen: isChosen, unavailable: !isAvailable }}>
      <button
        type="button"
        class="bare"
        aria-current={isChosen}
        aria-disabled={!isAvailable}
        onclick={() => isAvailable && choose([id])}
        data-testid="to-device"
      >
        <Icon name={icon} />
        <span class="words">
          <bdi class="label">{name}</bdi>
          {#if note !== null}<span class="hint">{note}</span>{/if}
        </span>
      </button>
      {#if isAvailable || isChosen || first.includes(id)}
        <label>
          <input
            type="checkbox"
            checked={isChosen}
            aria-label={t("to-list.include", { name: label })}
            onchange={({ currentTarget }) => toggle(id, currentTarget, isAvailable)}
            data-testid="to-include"
          />
        </label>
      {/if}
    </li>
  {/each}
</ul>
<p class="hint">{t("to-list.several")}</p>

<style>
  ul {
    position: relative;
    width: min(21rem, 100vw - 1rem);
    max-height: min(26rem, 100vh - 5.5rem);
    padding: 0.375rem;
    overflow: auto;
    outline: none;
    scroll-padding-block: 0.375rem;
  }

  li {
    display: flex;
    border-radius: var(--radius-small);
  }

  li + li {
    margin-top: 0.125rem;
  }

  .chosen {
    background: var(--accent-tint);
  }

  button {
    flex: 1;
    display: flex;
    align-items: center;
    gap: 0.625rem;
    min-width: 0;
    min-height: 2.5rem;
    padding: 0.25rem 0.625rem;
    outline-offset: -0.125rem;
  }

  button > :global(svg) {
    color: var(--accent);
  }

  .words {
    flex: 1;
    display: grid;
    line-height: 1.3;
    overflow-wrap: anywhere;
  }

  .hint {
    font-size: 0.8125rem;
  }

  .unavailable button,
  .unavailable button:hover,
  .unavailable button > :global(svg) {
    background: none;
    color: var(--ink-soft);
    cursor: default;
  }

  .unavailable .label {
    font-weight: 400;
  }

  label {
    flex: none;
    display: grid;
    place-items: center;
    width: 2.5rem;
    border-radius: var(--radius-small);
    cursor: pointer;
  }

  label:hover {
    background: var(--accent-tint);
  }

  input {
    width: 1.125rem;
    height: 1.125rem;
    margin: 0;
    accent-color: var(--accent);
  }

  p {
    max-width: min(21rem, 100vw - 1rem);
    padding: 0.375rem 1rem 0.5rem;
    border-top: 1px solid var(--line);
  }
</style>
