<!-- Sending the clipboard without the window, and whose messages land on it. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { type Audience, hasChooser } from "../../addressing/audience";
  import type { AppError, ClipboardSender, ClipboardSettings, GroupView } from "../../bindings";
  import { shortcutLabel, shortcutOf } from "../../clipboard";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { cleanName } from "../../names";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import AddresseeChooser from "../addressing/AddresseeChooser.svelte";
  import Switch from "../Switch.svelte";
  import Choice from "./Choice.svelte";
  import Section from "./Section.svelte";

  const desk = useDesk();
  const { api } = desk;
  let settings = $state.raw<ClipboardSettings>({ group: null, shortcut: null, to: [] });
  let isRecording = $state(false);
  let failure = $state.raw<AppError | null>(null);

  const groups: GroupView[] = $derived(desk.files.groups);
  const options = $derived([
    { value: "", label: groups.length === 1 ? t("clipboard-group-only") : t("clipboard-group-ask") },
    ...groups.map((group) => ({ value: group.id, label: groupName(group) })),
  ]);

  /** The group that the shortcut sends to without asking. */
  const receiving = $derived(
    groups.find(({ id }) => id === settings.group) ?? (groups.length === 1 ? groups[0] : undefined),
  );
  /** The devices of a deleted group stay chosen, and the shortcut fails until they are replaced. */
  const audience: Audience = $derived({ kind: "chosen", to: settings.to });

  /** Fixed at the start, so that turning a group's last device off doesn't fold it away. */
  const unfolded = new Set(
    untrack(() =>
      groups
        .filter((one) => groups.length === 1 || one.clipboardSenders?.length || one.clipboardAsksAgain)
        .map(({ id }) => id),
    ),
  );

  onMount(async () => {
    failure = await attempt(async () => (settings = await api.clipboardSettings()));
  });

  async function change(part: Partial<ClipboardSettings>): Promise<void> {
    const wanted = { ...settings, ...part };
    failure = await attempt(() => api.setClipboardSettings(wanted));
    if (failure === null) settings = { ...settings, ...part };
  }

  /** Shows the choice at once, so that the next tick adds to it. */
  async function chooseDevices(group: string, to: string[]): Promise<void> {
    settings = { ...settings, group, to };
    await change({});
    if (failure !== null) await attempt(async () => (settings = await api.clipboardSettings()));
  }

  function record(event: KeyboardEvent): void {
    if (!isRecording || event.key === "Tab") return;
    event.preventDefault();
    const shortcut = shortcutOf(event);
    isRecording = shortcut === null && event.key !== "Escape";
    if (shortcut !== null) void change({ shortcut });
  }

  /** The other computers, and the phones of all. */
  function devicesOf({
    me,
    members,
    clipboardSenders = [],
  }: GroupView): { sender: ClipboardSender; label: string; on: boolean }[] {
    return [me, ...members].flatMap(({ id, name, phones }) =>
      [...(id === me.id ? [] : [null]), ...phones].map((phone) => ({
        sender: { member: id, phone },
        label:
          phone === null
            ? cleanName(name)
            : `${cleanName(phone)} · ${t("member-phone", { computer: cleanName(name) })}`,
        on: clipboardSenders.some((one) => one.member === id && one.phone === phone),
      })),
    );
  }

  async function setSender(group: string, sender: ClipboardSender, on: boolean): Promise<void> {
    failure = await attempt(() => api.setClipboardSender({ group, sender, on }));
  }
</script>

<Section title={t("settings-clipboard")} {failure} testid="settings-clipboard">
  <Choice
    label={t("clipboard-group")}
    hint={t("clipboard-group.about")}
    value={groups.find(({ id }) => id === settings.group)?.id ?? ""}
    {options}
    onchange={(group) => change({ group: group || null, to: [] })}
    testid="clipboard-group"
  />
  {#if receiving !== undefined && hasChooser(receiving, audience)}
    <AddresseeChooser
      id="clipboard-to"
      label={t("to-clipboard")}
      group={receiving}
      {audience}
      onchange={(to) => chooseDevices(receiving.id, to)}
      testid="clipboard-to"
    />
  {/if}
  <div class="row">
    <p>{t("clipboard-shortcut")}</p>
    {#if settings.shortcut !== null}
      <button
        type="button"
        class="button quiet"
        onclick={() => change({ shortcut: null })}
        data-testid="clipboard-shortcut-remove"
      >
        {t("clipboard-shortcut.remove")}
      </button>
    {/if}
    <!-- Safari doesn't focus a button that is clicked. -->
    <button
      type="button"
      class="button"
      onclick={({ currentTarget }) => {
        currentTarget.focus();
        isRecording = true;
      }}
      onkeydown={record}
      onblur={() => (isRecording = false)}
      aria-live="polite"
      data-testid="clipboard-shortcut"
    >
      {#if isRecording}{t("clipboard-shortcut.press")}{:else if settings.shortcut === null}{t(
          "clipboard-shortcut.set",
        )}{:else}{shortcutLabel(settings.shortcut)}{/if}
    </button>
  </div>
  <div class="senders" id="clipboard-senders">
    <h3>{t("clipboard-senders")}</h3>
    <p class="hint">{t("clipboard-senders.about")}</p>
    {#each groups as group (group.id)}
      {const devices = $derived(devicesOf(group))}
      {#if devices.length > 0}
        <details open={unfolded.has(group.id)}>
          <summary><bdi>{groupName(group)}</bdi></summary>
          {#each devices as { sender, label, on }, index (index)}
            <Switch {on} {label} onchange={(wanted) => setSender(group.id, sender, wanted)} testid="clipboard-sender" />
          {/each}
        </details>
      {/if}
    {/each}
  </div>
</Section>

<style>
  .row p {
    flex: 1 1 auto;
  }

  h3 {
    font-size: 1rem;
    font-weight: 550;
  }

  .senders {
    margin-top: 0.5rem;
    overflow-wrap: anywhere;
  }

  .hint {
    margin-bottom: 0.375rem;
  }

  details > :global(button) {
    min-height: 2.25rem;
    padding-inline-start: 1.125rem;
  }

  details :global(.label) {
    font-weight: 400;
  }
</style>
