<!-- The push services that this computer may contact for its phones. -->
<script lang="ts">
  import { useDesk } from "../../desk";
  import { t } from "../../text";
  import SettingForm from "./SettingForm.svelte";

  interface Props {
    hosts: string[];
  }
  const { hosts }: Props = $props();

  const desk = useDesk();
</script>

<details>
  <summary data-testid="push-services">{t("phones-push-services")}</summary>
  <SettingForm
    label={t("phones-push-services-label")}
    hint={t("phones-push-services-about")}
    saved={hosts.join("\n")}
    reset={t("phones-push-services-default")}
    onsave={(text) => desk.api.setPushHosts({ hosts: text?.split(/\s+/).filter(Boolean) ?? null })}
    isMultiline
    testid="push-hosts"
  />
</details>
