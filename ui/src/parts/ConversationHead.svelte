<!-- Above the messages: the group's name, who is reachable and what waits here, and the panels. -->
<script lang="ts">
  import type { GroupView } from "../bindings/GroupView";
  import { clock } from "../clock.svelte";
  import { useDesk } from "../desk";
  import { headline, LEAVING_MS } from "../devices";
  import { canPair, deviceCount, groupName, memberCount, MEMBERS_MAX } from "../groups";
  import { lasting } from "../lasting.svelte";
  import { t } from "../text";
  import TimerButton from "./conversation/TimerButton.svelte";
  import Icon from "./Icon.svelte";

  interface Props {
    group: GroupView;
  }
  const { group }: Props = $props();

  const desk = useDesk();
  const line = $derived(headline(group, clock.nowMs));
  const count = $derived(group.deviceStates?.waitingHere ?? 0);
  const isWaiting = lasting(() => count > 0, () => LEAVING_MS);
</script>

<header>
  <div class="inner">
    <button type="button" class="icon-button list" aria-label={t("groups-show")} onclick={() => (desk.isListShown = true)} data-testid="show-groups"><Icon name="back" /></button>
    <div class="words">
      <div class="title"><h1><bdi>{groupName(group)}</bdi></h1><TimerButton {group} /></div>
      <p class={line.mood} data-testid="connection" data-state={group.connection.state}>
        <span class="dot" aria-hidden="true"></span><span role="status">{line.sentence}{#if isWaiting.current}{` · ${t("devices-waiting-here", { count })}`}{/if}</span>{#if !isWaiting.current && line.heard !== null}{` · ${line.heard}`}{/if}
      </p>
    </div>
    <div class="tools">
      <button type="button" class="icon-button" id="open-members" aria-pressed={desk.panel === "members"} aria-label={t("members-title", { count: deviceCount(group) })}
        title={t("members-title", { count: deviceCount(group) })} onclick={() => desk.toggle("members")} data-testid="show-members">
        <Icon name="people" /><span class="count" data-count={deviceCount(group)}></span>
      </button>
      <button type="button" class="icon-button" id="open-files" aria-pressed={desk.panel === "files"} aria-label={t("files-title")} title={t("files-title")}
        onclick={() => desk.toggle("files")} data-testid="show-files"><Icon name="folder" /></button>
      <button type="button" class="icon-button" id="open-relay" aria-pressed={desk.panel === "relay"} aria-label={t("relay-title")} title={t("relay-title")}
        onclick={() => desk.toggle("relay")} data-testid="show-relay"><Icon name="relay" /></button>
      {#if canPair(group) && memberCount(group) < MEMBERS_MAX}
        <button type="button" class="button" title={t("pair-device")} onclick={() => desk.addDevice(group.id)} data-testid="pair-device">
          <Icon name="pair" /><span class="long">{t("pair-device")}</span>
        </button>
      {/if}
    </div>
  </div>
</header>

<style>
  header {
    container-type: inline-size;
    border-bottom: 1px solid var(--line);
    background: var(--sheet);
  }

  .inner {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    min-height: 4rem;
    padding: 0.5rem clamp(0.5rem, 2vw, 1.25rem);
  }

  .words {
    flex: 1;
    min-width: 0;
  }

  .title {
    display: flex;
    align-items: center;
    gap: 0.5rem;
    min-width: 0;
  }

  h1 {
    overflow: hidden;
    font-size: 1.125rem;
    text-overflow: ellipsis;
    white-space: nowrap;
  }

  p {
    color: var(--ink-soft);
    font-size: 0.875rem;
    line-height: 1.35;
  }

  .dot {
    display: inline-block;
    width: 0.5rem;
    height: 0.5rem;
    margin-inline-end: 0.5rem;
    border: 0.125rem solid currentColor;
    border-radius: 50%;
  }

  .good .dot {
    border-color: var(--good);
    background: var(--good);
  }

  .trouble {
    color: var(--caution);
  }

  .tools {
    display: flex;
    align-items: center;
    gap: 0.25rem;
  }

  .tools .icon-button {
    display: inline-flex;
    align-items: center;
    justify-content: center;
    gap: 0.25rem;
  }

  .tools [aria-pressed="true"] {
    border-color: var(--accent-line);
    background: var(--accent-tint);
    color: var(--accent-strong);
  }

  .count::before {
    content: attr(data-count);
    font-size: 0.875rem;
    font-variant-numeric: tabular-nums;
  }

  .list {
    display: none;
  }

  @media (forced-colors: active) {
    .good .dot {
      border-color: CanvasText;
      background: CanvasText;
      forced-color-adjust: none;
    }
  }

  @media (max-width: 44rem) {
    .list {
      display: inline-grid;
    }
  }

  @container (max-width: 38rem) {
    .long {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }

    .tools .button {
      padding-inline: 0.5rem;
      min-width: 2.5rem;
    }
  }

  /* Beside the buttons, the sentence would get one word a line. */
  @container (max-width: 28rem) {
    .inner {
      flex-wrap: wrap;
      gap: 0 0.25rem;
    }

    .words {
      display: contents;
    }

    .title {
      flex: 1 1 0;
    }

    p {
      order: 1;
      width: 100%;
      padding-inline: 0.75rem;
    }
  }
</style>
