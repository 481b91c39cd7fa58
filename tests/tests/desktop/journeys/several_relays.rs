//! A group goes on in the window and on a phone after the computer that founded it has vanished.

use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use sealpost_tests::fixtures::daemon::Daemon;
use sealpost_tests::fixtures::device_process::{Device, RunningCommand, admit};
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::home_network::{HOSTS, HomeNetwork};
use sealpost_tests::fixtures::local_network::{LocalNetwork, ip};
use sealpost_tests::fixtures::phone::Browser;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::time_goal;
use serde_json::Value;

use super::computer::Computer;
use super::phone_conversation::{see, write};
use super::phone_files::{open_phone, pair_phone, pick, screenshot};

/// How long the first text may take after the founder is cut off.
const FAILOVER_GOAL: Duration = Duration::from_secs(15);

#[tokio::test]
#[ignore = "slow"]
async fn group_outlives_its_founder_and_removes_it() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::several_relays::group_outlives_its_founder_and_removes_it";
    let Some(_network) = HomeNetwork::enter(test)? else {
        return Ok(());
    };
    let laptop = Daemon::found_group(device(HOSTS[0], "Laptop")?, "Laptop")?;
    // Server doesn't stand in, so the switch in the window is all that keeps the group working.
    let server = Daemon::start(device(HOSTS[1], "Server")?, &[])?;
    admit(&laptop.device, &server.device)?;
    let mut tail = server.device.start(&["tail"])?;
    let mut desktop = Computer::start_in_network().await?;
    join(&mut desktop, &laptop.device).await?;
    server.wait_for_relays(2)?;
    desktop.fill("composer", "With Laptop\n").await?;
    until_text(&mut tail, "With Laptop")?;

    // Taken off the switch, Laptop keeps its link and closes no connection.
    ip(&["link", "set", &format!("port-{}", HOSTS[0]), "nomaster"])?;
    let cut_at = Instant::now();
    server.device.run_well(&["send", "Without Laptop"])?;
    desktop.see_text("message-text", "Without Laptop").await?;
    let took = cut_at.elapsed();
    time_goal::report("the first text without the founder", took, FAILOVER_GOAL)?;
    desktop.type_text("Still here\n").await?;
    until_text(&mut tail, "Still here")?;
    // Desktop may find Laptop again at a link-local address, so the header can name both.
    desktop
        .until("/Server (is|are) reachable/.test(textOf(shown('connection')[0]))")
        .await?;
    assert_eq!(desktop.count("relay-advice").await?, 0);
    desktop.click("show-relay").await?;
    let unreached = "[data-testid=group-relay]:not([data-connection=connected])";
    desktop.see_text(unreached, "Laptop").await?;
    desktop.screenshot("relays")?;
    desktop.click("close-panel").await?;

    assert!(lists_founder(&server.device)?);
    remove_founder(&mut desktop).await?;
    wait_until("the removal to reach Server", || {
        (!lists_founder(&server.device).ok()?).then_some(())
    })?;
    server.device.run_well(&["send", "Only us now"])?;
    desktop.see_text("message-text", "Only us now").await?;
    desktop.check_fit("removed").await?;
    desktop.finish().await
}

in_each_browser!(
    #[ignore = "slow"]
    phone_exchanges_texts_and_a_file_while_the_founder_is_off
);
async fn phone_exchanges_texts_and_a_file_while_the_founder_is_off(
    browser: Browser,
    network: LocalNetwork,
) -> anyhow::Result<()> {
    // This network has only two hosts, so the daemons share the phone's.
    let laptop = Daemon::found_group(device("phone", "Laptop")?, "Laptop")?;
    let server = Daemon::start(device("phone", "Server")?, &[])?;
    admit(&laptop.device, &server.device)?;
    let mut desktop = Computer::start_in_network().await?;
    join(&mut desktop, &laptop.device).await?;
    server.wait_for_relays(2)?;
    laptop.stop()?;

    let phone = open_phone(browser, &network, &desktop).await?;
    pair_phone(&desktop, &phone).await?;
    server.device.run_well(&["send", "Without Laptop"])?;
    see(&phone, "message-text", "Without Laptop").await?;
    write(&phone, "From the phone").await?;
    until_text(&mut server.device.start(&["tail"])?, "From the phone")?;

    let source = desktop.desktop.folder().join("scan.bin");
    write_random(&source, 2_000_000)?;
    pick(&phone, "file", &source).await?;
    phone.tap("preview-send").await?;
    server.device.assert_saves(&source)?;
    screenshot(&desktop, &phone, "without-founder").await?;
    desktop.finish().await
}

fn device(host: &str, name: &str) -> anyhow::Result<Device> {
    let mut device = Device::new(host, name)?;
    device.move_to(host);
    Ok(device)
}

/// Joins in the window, and leaves the switch for standing in as it is.
async fn join(desktop: &mut Computer, founder: &Device) -> anyhow::Result<()> {
    let mut inviting = founder.start(&["pair"])?;
    let invitation = inviting.wait_for("invitation")?;
    let link = invitation["link"].as_str().context("no link")?;
    desktop.see("device-name").await?;
    desktop.keys("ctrl+a").await?;
    desktop.type_text("Desktop").await?;
    desktop.click("join-with-code").await?;
    desktop.see("invitation-input").await?;
    let _clipboard = desktop.paste(link).await?;
    desktop.click("connect").await?;
    desktop
        .see_text("join-stand-in", "when Laptop is off")
        .await?;
    desktop.check_fit("switch").await?;
    desktop.click("words-same").await?;
    inviting.wait_for("question")?;
    inviting.type_line("yes")?;
    ensure!(inviting.wait()?.success(), "Desktop was not admitted");
    desktop.see_text("connection", "reachable").await
}

async fn remove_founder(desktop: &mut Computer) -> anyhow::Result<()> {
    desktop.click("show-members").await?;
    let find = "shown('member')\
        .find((one) => textOf(one.querySelector('bdi')) === 'Laptop')?.dataset.member";
    let id = desktop.until(find).await?;
    desktop
        .click(&format!("[data-member={id}] > button"))
        .await?;
    desktop.click("remove-member").await?;
    desktop
        .see_text("confirm", "stops using the relay on Laptop")
        .await?;
    assert_eq!(desktop.count("no-relay-left").await?, 0);
    desktop.check_fit("removal").await?;
    desktop.click("confirm-go").await?;
    desktop.click("close-panel").await?;
    desktop.see_text("event", "removed Laptop").await
}

fn lists_founder(device: &Device) -> anyhow::Result<bool> {
    let members = Value::from(device.run_well(&["members"])?).to_string();
    Ok(members.contains(r#""name":"Laptop""#))
}

fn until_text(tail: &mut RunningCommand, text: &str) -> anyhow::Result<()> {
    while tail.wait_for("message")?["text"] != text {}
    Ok(())
}
