//! The owner of an app's relay allows somebody else's group, and revokes it.

use anyhow::Context as _;
use sealpost_tests::fixtures::device_process::Device;

use super::computer::Computer;
use super::input::IN_PANEL;

#[tokio::test]
#[ignore = "slow"]
async fn allowed_group_uses_a_private_relay_until_it_is_revoked() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut owner, mut friend) = (Computer::start().await?, Computer::start().await?);
    owner.host("Laptop").await?;
    open_relay_users(&mut owner).await?;
    let (token, address) = allow(&mut owner, "Choir").await?;

    friend.click("relay-elsewhere").await?;
    friend
        .fill("relay-address", &format!("{address}\n"))
        .await?;
    friend
        .see_text("access-token-hint", "This relay is private")
        .await?;
    friend.until_drawn().await?;
    friend.screenshot("needed")?;
    friend.type_text(&format!("{token}\n")).await?;
    friend.click("group").await?;
    admit_guest(&friend).await?;
    friend.fill("composer", "While allowed\n").await?;
    friend.see_text("delivery-state", "On relay").await?;
    owner.see_text("allowed-group", "2 of").await?;
    owner.screenshot("users")?;

    owner.click("revoke-group").await?;
    owner.click("confirm-go").await?;
    owner.until_gone("allowed-group").await?;
    friend.fill("composer", "After the revocation\n").await?;
    friend.see("[data-testid=delivery-state].rejected").await?;
    friend
        .see_text("access-rejected", "access token was revoked")
        .await?;
    friend.check_fit("revoked").await?;

    let (token, _) = allow(&mut owner, "Choir").await?;
    friend.click("fix-access").await?;
    friend.fill("access-token", &format!("{token}\n")).await?;
    friend.until_gone("access-rejected").await?;
    friend
        .until("shown('[data-testid=delivery-state][data-state=onRelay]').length === 2")
        .await?;
    friend.finish().await?;
    owner.finish().await
}

async fn open_relay_users(owner: &mut Computer) -> anyhow::Result<()> {
    owner.click("group").await?;
    owner.click("show-relay").await?;
    owner.see_text("show-relay-users", "Private").await?;
    owner.scroll_to("show-relay-users", IN_PANEL).await?;
    owner.click("show-relay-users").await
}

/// Allows a group, and returns its token and the relay's address.
async fn allow(owner: &mut Computer, name: &str) -> anyhow::Result<(String, String)> {
    owner.click("allow-group").await?;
    owner.fill("allow-name", &format!("{name}\n")).await?;
    let token = owner.see("new-token").await?;
    let address = owner.see("token-address").await?;
    owner.until_drawn().await?;
    owner.screenshot("token")?;
    owner.click("copy-token").await?;
    owner.until_copied(&token)?;
    owner.click("allow-done").await?;
    owner.see_text("allowed-group", name).await?;
    Ok((token, address))
}

/// Sets the scene: a command-line device joins the only group, without a token.
async fn admit_guest(founder: &Computer) -> anyhow::Result<()> {
    let view = founder.window.view().await?;
    let group = view["groups"][0]["id"].as_str().context("no group")?;
    founder.admit(group, &Device::new("guest", "Ben")?).await
}
