//! Earlier messages for a new device.

use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::relay_process::RelayProcess;
use serde_json::Value;

use super::computer::Computer;

/// Opens the page for adding a computer to the open group, and returns its invitation.
pub(super) async fn invite(host: &mut Computer, group: &str) -> anyhow::Result<String> {
    host.click("pair-device").await?;
    host.click("tab-computer").await?;
    let is_open = |one: &Value| one["id"] == group && one["pairing"]["link"].is_string();
    let has_link = |view: &Value| view["groups"].as_array().into_iter().flatten().any(is_open);
    host.window.until_view("an invitation", has_link).await?;
    let link = host.in_group(group, "/pairing/link").await?;
    Ok(link.as_str().unwrap_or_default().to_owned())
}

#[tokio::test]
#[ignore = "slow"]
async fn new_device_gets_the_history_and_renames_itself() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    let (group, _ben) = laptop.chat(3).await?;
    let link = invite(&mut laptop, &group).await?;
    desktop.ask_to_join(&link).await?;
    laptop.click("history-all").await?;
    laptop.screenshots("choice").await?;
    laptop.click("accept").await?;
    desktop.click("group").await?;
    desktop.click("words-same").await?;
    laptop
        .see_text("event", "passed 3 earlier messages on to Desktop")
        .await?;
    desktop
        .see_text("event", "Laptop passed on 3 earlier messages")
        .await?;
    desktop.until("shown('passed-on').length === 3").await?;
    let kinds = "shown('event').map((line) => line.dataset.kind).join()";
    assert_eq!(desktop.eval(kinds).await?, "joined,historyReceived");
    desktop.hover("passed-on").await?;
    desktop.see_tip("Passed on by Laptop").await?;
    desktop.screenshots("received").await?;
    for computer in [&laptop, &desktop] {
        computer.until_gone("history-transfer").await?;
    }

    desktop.click("show-members").await?;
    desktop
        .click("[data-testid=member]:first-child button")
        .await?;
    desktop.click("rename-device").await?;
    desktop.type_text("Ben\n").await?;
    desktop.see("[data-code=name-taken]").await?;
    desktop.fill("device-name", "Study\n").await?;
    laptop
        .see_text("event", "Desktop is now called Study")
        .await?;
    desktop.screenshots("rename").await?;
    desktop.click("close-panel").await?;
    desktop.see_text("event", "from Desktop to Study").await?;
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn relay_without_files_admits_a_device_without_history() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (relay, mut laptop) = (RelayProcess::start()?, Computer::start().await?);
    laptop.click("relay-elsewhere").await?;
    let address = format!("{}\n", relay.address()?);
    laptop.fill("relay-address", &address).await?;
    laptop.click("add-later").await?;
    laptop.fill("composer", "A note\n").await?;
    let group = laptop.eval("shown('group')[0].dataset.group").await?;
    let link = invite(&mut laptop, group.as_str().unwrap_or_default()).await?;
    let ben = Device::new("guest", "Ben")?;
    let mut joining = ben.start(&["join", &link, "--yes"])?;
    laptop.click("history-month").await?;
    laptop.click("accept").await?;
    assert!(joining.wait()?.success());
    laptop
        .see_text("history-refused", "Ben is in the group, but gets no")
        .await?;
    laptop.screenshots("refused").await?;
    laptop.click("[data-testid=history-refused] button").await?;
    laptop.until_gone("history-refused").await?;
    laptop.finish().await
}
