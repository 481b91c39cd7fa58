//! Naming groups and this device.

use sealpost_tests::fixtures::desktop::{Desktop, Keychain};

use super::computer::Computer;
use super::joining::unanswered_link;

#[tokio::test]
#[ignore = "slow"]
async fn groups_get_distinct_names_and_can_be_named_while_alone() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    for step in [
        "start-group",
        "add-later",
        "add-group",
        "start-group",
        "add-later",
    ] {
        laptop.click(step).await?;
    }
    let names = "shown('[data-testid=group] .name').map(textOf).join()";
    assert_eq!(laptop.eval(names).await?, "My devices,My devices 2");
    laptop.click("show-members").await?;
    laptop.click("rename-group").await?;
    laptop.type_text("Work\n").await?;
    laptop.click("add-group").await?;
    laptop.check_fit("add-group").await?;
    laptop.type_text("Family\n").await?;
    laptop
        .until(&format!("{names} === 'My devices,Work,Family'"))
        .await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn first_start_by_link_asks_for_a_name() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop =
        Computer::open(Desktop::start(Keychain::Unlocked)?, &[&unanswered_link()]).await?;
    desktop.see("invitation-preview").await?;
    desktop.fill("device-name", "Study").await?;
    desktop.check_fit("form").await?;
    desktop.keys("Return").await?;
    desktop.see("words-same").await?;
    desktop
        .window
        .until_view("the name", |view| view["deviceName"] == "Study")
        .await?;
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn invisible_name_is_refused_at_its_field() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Computer::start().await?;
    desktop.click("device-name").await?;
    desktop.keys("ctrl+a").await?;
    let _clipboard = desktop.paste("\u{200b}\u{3164}").await?;
    desktop
        .see("[data-testid=device-name][aria-invalid=true]")
        .await?;
    desktop.see("[data-testid=join-with-code]:disabled").await?;
    desktop.finish().await
}
