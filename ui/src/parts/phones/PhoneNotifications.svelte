<!-- How one phone is notified while its page is closed: by Web Push, by ntfy, or not at all. -->
<script lang="ts">
  import type { AppError, PhoneNotifications } from "../../bindings";
  import { useDesk } from "../../desk";
  import { notificationTroubleSentence, ntfyTopicUrl, TOPIC_LENGTH } from "../../phone_settings";
  import { answerSentences } from "../../service_answers";
  import { attempt } from "../../state.svelte";
  import { t } from "../../text";
  import ErrorText from "../ErrorText.svelte";
  import Icon from "../Icon.svelte";
  import SettingForm from "./SettingForm.svelte";

  interface Props {
    notifications: PhoneNotifications;
    hasHttps: boolean;
  }
  const { notifications, hasHttps }: Props = $props();

  const desk = useDesk();
  const { phone, push, ntfy, trouble } = $derived(notifications);
  let test = $state<"running" | "accepted" | null>(null);
  let failure = $state.raw<AppError | null>(null);

  async function sendTest(): Promise<void> {
    if (test === "running") return;
    test = "running";
    failure = null;
    failure = await attempt(() => desk.api.testPhoneNotification({ phone }));
    test = failure === null ? "accepted" : null;
  }

  async function saveTopic(url: string | null): Promise<void> {
    await desk.api.setPhoneNtfy({ phone, url: url === "" ? null : url });
    test = null;
    failure = null;
  }

  function suggestTopic(typed: string): string {
    return ntfyTopicUrl(typed, crypto.getRandomValues(new Uint8Array(TOPIC_LENGTH)));
  }
</script>

<div class="stack">
  {#if trouble !== null && failure === null}
    <div class="caution" data-testid="phone-notify-trouble">
      <Icon name="failed" />
      <p>{notificationTroubleSentence(trouble)}</p>
    </div>
  {:else if push}
    <p>{t("phone-push-on")}</p>
  {:else if ntfy === null}
    <p>{t(hasHttps ? "phone-push-off" : "phone-push-needs-https")}</p>
  {/if}
  <SettingForm
    label={t("phone-ntfy")}
    hint={t("phone-ntfy-about")}
    placeholder="https://ntfy.sh/…"
    saved={ntfy ?? ""}
    reset={ntfy && t("phones-setting-remove")}
    suggestion={{ label: t("phone-ntfy-suggest"), make: suggestTopic }}
    onsave={saveTopic}
    testid="phone-ntfy"
  />
  {#if push || ntfy !== null}
    <div class="row">
      <button type="button" class="button small" onclick={sendTest} data-testid="phone-notify-test">
        <Icon name="bell" />{t("phone-notify-test")}
      </button>
      <p class="hint" role="status" data-testid="phone-notify-result">
        {#if test !== null}{t(test === "running" ? "phone-notify-testing" : "phone-notify-accepted")}{/if}
      </p>
    </div>
  {/if}
  {#if failure}<ErrorText error={failure} />{/if}
  {#each answerSentences(notifications) as sentence (sentence)}
    <p class="hint answer" data-testid="phone-notify-answer">{sentence}</p>
  {/each}
</div>

<style>
  .answer {
    overflow-wrap: anywhere;
  }
</style>
