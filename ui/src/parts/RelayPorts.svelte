<!-- The ports of the relay on this computer, and how a firewall lets them in. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { RelayView } from "../bindings/RelayView";
  import { useDesk } from "../desk";
  import { MDNS_PORT, allowCommands, relayPorts } from "../firewall";
  import { attempt } from "../state.svelte";
  import { t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import ErrorText from "./ErrorText.svelte";

  interface Props {
    relay: RelayView;
  }
  const { relay }: Props = $props();

  const PORT_MAX = 65_535;
  const desk = useDesk();
  let editing = $state(false);
  let receive = $state("");
  let push = $state("");
  let failure = $state.raw<AppError | null>(null);
  const isPort = (text: string): boolean => /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= PORT_MAX;
  const isReady = $derived(isPort(receive) && isPort(push) && receive !== push);
  const ports = $derived(relayPorts(relay.receivePort, relay.pushPort, desk.view?.phones.port ?? 0));
  const commands = $derived([
    ...allowCommands(ports),
    // Refusing creates block rules, which override the allow rule.
    { system: t("firewall-windows-unblock"), text: `powershell -Command "Get-NetFirewallApplicationFilter -Program '*sealpost*.exe' | Get-NetFirewallRule | Where-Object Direction -eq Inbound | Where-Object Action -eq Block | Remove-NetFirewallRule"` },
  ]);

  function edit(): void {
    receive = `${relay.receivePort}`;
    push = `${relay.pushPort}`;
    editing = true;
  }

  async function save(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (!isReady) return;
    failure = await attempt(() => desk.api.setRelayPorts({ receivePort: Number(receive), pushPort: Number(push) }));
    if (failure === null) editing = false;
  }
</script>

{#if editing}
  <form class="stack" onsubmit={save}>
    <div class="pair">
      <label class="field"><span>{t("relay-port-receive")}</span><input class="input" inputmode="numeric" bind:value={receive} aria-invalid={!isPort(receive)} data-testid="port-receive" /></label>
      <label class="field"><span>{t("relay-port-push")}</span><input class="input" inputmode="numeric" bind:value={push} aria-invalid={!isPort(push)} data-testid="port-push" /></label>
    </div>
    <p class="hint" aria-live="polite">{isReady ? t("relay-ports-about") : t("relay-ports-invalid")}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      <button type="submit" class="button primary" disabled={!isReady} data-testid="save-ports">{t("save")}</button>
      <button type="button" class="button" onclick={() => (editing = false)}>{t("cancel")}</button>
    </div>
  </form>
{:else}
  <dl class="facts">
    <div><dt>{t("relay-port-receive")}</dt><dd>{relay.receivePort}</dd></div>
    <div><dt>{t("relay-port-push")}</dt><dd>{relay.pushPort}</dd></div>
  </dl>
  <div><button type="button" class="button small" onclick={edit} data-testid="edit-ports">{t("relay-ports-edit")}</button></div>
{/if}
<details>
  <summary>{t("firewall-title")}</summary>
  <div class="stack">
    <p class="hint">{t("firewall-about", { ports: ports.join(", "), mdns: `${MDNS_PORT}` })}</p>
    {#each commands as { system, text } (system)}
      <div class="command">
        <p class="label">{system}</p>
        <code class="mono">{text}</code>
        <div><CopyButton {text} label={t("copy")} small /></div>
      </div>
    {/each}
    <p class="hint">{t("firewall-mac")}</p>
  </div>
</details>

<style>
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(7rem, 1fr));
    align-items: end;
    gap: 0.75rem;
  }

  .command {
    display: grid;
    gap: 0.25rem;
  }

  code {
    white-space: pre-line;
    word-break: break-word;
  }
</style>
