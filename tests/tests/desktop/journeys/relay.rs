//! The relay in one computer's app goes away and comes back.

use sealpost_tests::fixtures::local_network::{LocalNetwork, ip};

use super::computer::Computer;
use super::input::IN_PANEL;

async fn switch_relay_off(computer: &mut Computer) -> anyhow::Result<()> {
    computer.click("group").await?;
    computer.click("show-relay").await?;
    computer.scroll_to("relay-switch", IN_PANEL).await?;
    computer.click("relay-switch").await
}

#[tokio::test]
#[ignore = "slow"]
async fn relay_that_returns_at_its_address_has_not_moved() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::relay::relay_that_returns_at_its_address_has_not_moved";
    let Some(_network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    // A second address that the relay announces, and at which it can be found first.
    ip(&["address", "add", "192.168.77.21/24", "dev", "lan0"])?;
    let (mut laptop, mut desktop) = (
        Computer::start_in_network().await?,
        Computer::start_in_network().await?,
    );
    let (group, _) = laptop.host_for(&desktop).await?;
    desktop.click("group").await?;
    switch_relay_off(&mut laptop).await?;
    desktop
        .see("[data-testid=connection]:not([data-state=connected])")
        .await?;
    desktop.type_text("While it was off\n").await?;
    // By now the search has begun, and reconnects are seconds apart.
    tokio::time::sleep(std::time::Duration::from_secs(20)).await;
    laptop.scroll_to("relay-switch", IN_PANEL).await?;
    laptop.click("relay-switch").await?;
    laptop.click("close-panel").await?;
    laptop.see_text("message-text", "While it was off").await?;
    assert_eq!(
        laptop.count("found-again").await? + desktop.count("found-again").await?,
        0
    );

    let laptop = laptop.restart(&[]).await?;
    laptop.write(&group, "After the restart").await?;
    desktop
        .see_text("message-text", "After the restart")
        .await?;
    assert_eq!(
        laptop.count("found-again").await? + desktop.count("found-again").await?,
        0
    );
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn advice_names_the_computer_whose_relay_is_off() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    laptop.host_for(&desktop).await?;
    desktop.click("group").await?;
    desktop
        .see_text("connection", "Laptop is reachable")
        .await?;
    switch_relay_off(&mut laptop).await?;
    laptop.click("close-panel").await?;
    desktop
        .see_text("connection", "Laptop isn’t reachable")
        .await?;
    desktop.check_fit("guest").await?;
    laptop.check_fit("host").await?;
    desktop.click("show-relay").await?;
    desktop.click("test-relay").await?;
    desktop
        .see_text("test-cause", "Open Sealpost on Laptop")
        .await?;
    assert_eq!(desktop.count("test-commands").await?, 0);
    desktop.screenshot("test")?;
    desktop.keys("Escape").await?;
    laptop.click("start-relay").await?;
    desktop
        .see_text("connection", "Laptop is reachable")
        .await?;
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn relay_says_why_it_is_not_reachable_from_outside() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::relay::relay_says_why_it_is_not_reachable_from_outside";
    let Some(_network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    ip(&["route", "delete", "default"])?;
    let mut laptop = Computer::start_in_network().await?;
    laptop.host("Laptop").await?;
    laptop.click("group").await?;
    laptop.click("show-relay").await?;
    laptop.scroll_to("fold-outside", IN_PANEL).await?;
    laptop.click("fold-outside").await?;
    laptop.scroll_to("outside-switch", IN_PANEL).await?;
    laptop.click("outside-switch").await?;
    laptop.see_text("outside-card", "with a router").await?;
    laptop.scroll_to("outside-retry", IN_PANEL).await?;
    laptop.screenshot("no-router")?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn proxy_is_typed_checked_and_removed_in_the_settings() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.host("Laptop").await?;
    laptop.click("settings").await?;
    laptop.scroll_to("proxy-url", [300, 340]).await?;
    laptop.click("proxy-url").await?;
    laptop.type_text("tor\n").await?;
    laptop
        .see_text("settings-proxy", "isn’t the address")
        .await?;
    laptop.keys("ctrl+a").await?;
    laptop.type_text("socks5://me:secret@127.0.0.1:9\n").await?;
    laptop
        .see_text("proxy-status", "socks5://127.0.0.1:9")
        .await?;
    // The relay on this computer is reached without the proxy, which doesn't answer.
    laptop.click("group").await?;
    laptop
        .see("[data-testid=connection][data-state=connected]")
        .await?;
    laptop.click("settings").await?;
    laptop.scroll_to("proxy-remove", [300, 340]).await?;
    laptop.screenshot("set")?;
    laptop.click("proxy-remove").await?;
    laptop.see_text("proxy-status", "directly").await?;
    laptop.finish().await
}
