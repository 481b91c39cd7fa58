<!-- Asks to which group messages are forwarded, and goes there. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { AppError, MessageView } from "../../bindings";
  import { useDesk } from "../../desk";
  import { groupName } from "../../groups";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import Dialog from "../Dialog.svelte";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import Choice from "../settings/Choice.svelte";

  interface Props {
    group: string;
    messages: MessageView[];
    onclose: (isForwarded: boolean) => void;
  }
  const props: Props = $props();

  const desk = useDesk();
  const { group, messages, onclose } = untrack(() => ({ ...props }));
  const options = $derived(desk.files.groups.map((one) => ({ value: one.id, label: groupName(one) })));
  let to = $state(desk.files.groups.find(({ id }) => id !== group)?.id ?? group);
  let isBusy = $state(false);
  let failure = $state.raw<AppError | null>(null);

  async function forward(): Promise<void> {
    const [target, positions] = [to, messages.map(({ position }) => position)];
    isBusy = true;
    failure = await attempt(() => desk.api.forwardMessages({ group, positions, to: target }));
    isBusy = false;
    if (failure !== null) return;
    onclose(true);
    desk.openGroup(target);
  }
</script>

<Dialog title={t("forward-title", { count: messages.length })} onclose={() => onclose(false)} testid="forward">
  <Choice
    label={t("attach-group")}
    hint={t("forward-title.about")}
    value={to}
    {options}
    onchange={(id) => (to = id)}
    testid="forward-group"
  />
  {#if messages.some(({ disappearsAtMs }) => disappearsAtMs !== null)}<p class="hint">
      {t("forward-title.timer")}
    </p>{/if}
  {#if messages.some(({ addressed }) => addressed !== undefined)}
    <div class="caution" data-testid="forward-addressed">
      <Icon name="info" />
      <p>{t("to-forward")}</p>
    </div>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
  <div class="actions">
    <button type="button" class="button" onclick={() => onclose(false)}>{t("cancel")}</button>
    <button type="button" class="button primary" disabled={isBusy} onclick={forward} data-testid="forward-send">
      {isBusy ? t("attach-preparing") : t("send")}
    </button>
  </div>
</Dialog>
