<!-- One delivery issue: what happened, why, what now, and the one thing to do about it. -->
<script lang="ts">
  import type { AppError } from "../bindings/AppError";
  import type { IssueView } from "../bindings/IssueView";
  import type { RemovalPreview } from "../bindings/RemovalPreview";
  import { issueText, missingText } from "../delivery_issues";
  import { useDesk } from "../desk";
  import { cleanName } from "../names";
  import { attempt } from "../state.svelte";
  import { formatShort, isoTime, t } from "../text";
  import CopyButton from "./CopyButton.svelte";
  import ErrorText from "./ErrorText.svelte";
  import Icon from "./Icon.svelte";
  import RemoveMember from "./RemoveMember.svelte";
  import SeparateCopy from "./SeparateCopy.svelte";

  interface Props {
    issue: IssueView;
    /** Told when it has gone off the list, so that the focus can go on. */
    onended: () => void;
  }
  const { issue, onended }: Props = $props();

  const EXCERPT_SIGNS = 160;
  const desk = useDesk();
  const groupView = $derived(desk.view?.groups.find(({ id }) => id === issue.group));
  const member = $derived(groupView?.members.find(({ id }) => id === issue.args["member"]));
  const reporter = $derived(groupView?.members.find(({ id }) => id === issue.args["reporter"]));
  const words = $derived(issueText(issue, cleanName(member?.name ?? ""), cleanName(reporter?.name ?? "")));
  const missing = $derived(missingText(issue));
  const group = $derived(cleanName(issue.groupName) || t("group-unnamed"));
  const excerpt = $derived([...(issue.text ?? "")].slice(0, EXCERPT_SIGNS).join(""));
  const label = $derived(t("issues-label", { what: words.what, group }));
  let busy = $state(false);
  let failure = $state.raw<AppError | null>(null);
  let removal = $state.raw<RemovalPreview | null>(null);

  async function askToRemove(id: string): Promise<void> {
    failure = await attempt(async () => {
      removal = await desk.api.removalPreview({ group: issue.group, member: id });
    });
  }

  function removed(): void {
    desk.issues.forget(issue);
    onended();
  }

  async function run(work: () => Promise<unknown>, spoken: string): Promise<void> {
    const [ended, told] = [issue, onended];
    busy = true;
    failure = await attempt(work);
    busy = false;
    if (failure !== null) return;
    desk.say(spoken);
    desk.issues.forget(ended);
    told();
  }

  const dismiss = (): Promise<void> => run(() => desk.api.dismissIssue({ group: issue.group, issue: issue.id }), t("issues-dismissed"));

  const sendMissing = (): Promise<void> => run(() => desk.api.retryIssue({ group: issue.group, issue: issue.id }), t("message-retried"));

  function retry(): Promise<void> {
    const { group: id, id: number, messageId } = issue;
    return run(async () => {
      await desk.api.retryMessage({ group: id, id: messageId ?? "" });
      // The list may have let go of it already, as its message is on its way again.
      await desk.api.dismissIssue({ group: id, issue: number }).catch(() => undefined);
    }, t("message-retried"));
  }
</script>

<li class="card" aria-label={label} data-testid="issue" data-code={issue.code}>
  <Icon name={issue.code.startsWith("sendFailed") ? "failed" : "flag"} />
  <div class="words">
    <h2>{words.what}</h2>
    <p class="hint"><bdi>{group}</bdi> · <time datetime={isoTime(issue.atMs)}>{formatShort(issue.atMs)}</time> · {t("error-code", { code: issue.code })}</p>
    {#if excerpt !== ""}<blockquote dir="auto">{excerpt}{excerpt.length < (issue.text ?? "").length ? "…" : ""}</blockquote>{/if}
    <p class="why">{words.why}</p>
    {#if missing !== null}<p class="why">{missing}</p>{/if}
    <p>{words.action}</p>
    {#if failure}<ErrorText error={failure} />{/if}
    <div class="row">
      {#if issue.action === "retry" && issue.messageId !== null}
        <button type="button" class="button small" disabled={busy} onclick={retry} data-testid="issue-retry" aria-label={t("message-retry-of", { text: excerpt })}>
          <Icon name="retry" />{t("message-retry")}
        </button>
      {:else if issue.action === "retry" && member !== undefined}
        <button type="button" class="button small" disabled={busy} onclick={sendMissing} data-testid="issue-send" aria-label={t("issues-send-to", { name: cleanName(member.name) })}>
          <Icon name="retry" />{t("issues-send")}
        </button>
      {:else if issue.code === "memberSilent" && member !== undefined}
        <button type="button" class="button small danger" onclick={() => askToRemove(member.id)} data-testid="issue-remove" aria-label="{t('member-remove')}: {cleanName(member.name)}">
          <Icon name="close" />{t("member-remove")}
        </button>
      {:else if issue.code === "deviceCopied"}
        <SeparateCopy />
      {:else if issue.action === "update"}
        <button type="button" class="button small" onclick={() => desk.go({ at: "about" })} data-testid="issue-version"><Icon name="info" />{t("issues-version")}</button>
      {:else if issue.action === "copyText" && issue.text !== null}
        <CopyButton text={issue.text} label={t("message-copy")} testid="issue-copy" small />
      {/if}
      {#if issue.position !== null}
        <button type="button" class="button small" onclick={() => desk.openGroup(issue.group, issue.position ?? undefined)} data-testid="issue-show">{t("issues-show")}</button>
      {/if}
      {#if issue.code !== "memberHeld" && issue.code !== "memberOutdated"}
        <button type="button" class="button small" disabled={busy} onclick={dismiss} data-testid="issue-dismiss" aria-label="{t('issues-dismiss')}: {words.what}">{t("issues-dismiss")}</button>
      {/if}
    </div>
  </div>
  {#if removal !== null && groupView !== undefined && member !== undefined}
    <RemoveMember group={groupView} {member} preview={removal} onremoved={removed} onclose={() => (removal = null)} />
  {/if}
</li>

<style>
  li {
    display: flex;
    gap: 0.875rem;
    padding: 1rem;
  }

  li > :global(svg) {
    margin-top: 0.25rem;
    color: var(--bad);
  }

  .words {
    display: grid;
    flex: 1;
    gap: 0.375rem;
    min-width: 0;
  }

  h2 {
    font-size: 1rem;
  }

  .why {
    color: var(--ink-soft);
  }

  blockquote {
    margin: 0;
    padding-inline-start: 0.75rem;
    border-inline-start: 0.1875rem solid var(--line);
    color: var(--ink-soft);
  }

  .row {
    margin-top: 0.25rem;
  }
</style>
