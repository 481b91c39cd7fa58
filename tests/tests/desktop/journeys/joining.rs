//! The ways in which an invitation reaches a computer, and what becomes of one that is no good.

use std::path::PathBuf;

use anyhow::Context as _;
use sealpost_engine::system_rng;
use sealpost_protocol::key::DeviceSecrets;
use sealpost_protocol::token::{PairingSecret, PairingToken};
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use serde_json::json;

use super::computer::{Computer, LOOPBACK};

/// A well-formed invitation to a relay that doesn't run.
pub(super) fn unanswered_link() -> String {
    let keys = DeviceSecrets::generate(&mut system_rng()).keys();
    let token = PairingToken::new(keys, PairingSecret::generate(&mut system_rng()));
    format!(
        "trueseal://{}@127.0.0.1:9?push=9#{}",
        "38".repeat(32),
        token.to_text()
    )
}

fn save_qr_code(computer: &Computer, text: &str) -> anyhow::Result<PathBuf> {
    let path = computer.desktop.folder().join("my cöde.png");
    qrcode::QrCode::new(text)?
        .render::<image::Luma<u8>>()
        .build()
        .save(&path)?;
    Ok(path)
}

/// Sets the scene: returns a short code for a group, and the address that goes with it.
async fn short_code(host: &Computer, group: &str) -> anyhow::Result<(String, String)> {
    host.window
        .invoke("start_code", json!({ "group": group }))
        .await?;
    let view = host
        .window
        .until_view("a code", |view| view["codes"]["given"]["code"].is_string())
        .await?;
    let text = |name: &str| view["codes"]["given"][name].as_str().map(str::to_owned);
    text("code").zip(text("relay")).context("no code")
}

/// Opens the join form on a new computer, and clicks into its field.
async fn at_join_form() -> anyhow::Result<Computer> {
    let mut computer = Computer::start().await?;
    computer.click("join-with-code").await?;
    computer.click("invitation-input").await?;
    Ok(computer)
}

/// Fills in the address first, because word suggestions move its field while a code is typed.
async fn enter_code(computer: &mut Computer, code: &str, address: &str) -> anyhow::Result<()> {
    computer.fill("code-relay", address).await?;
    computer.fill("invitation-input", code).await
}

#[tokio::test]
#[ignore = "slow"]
async fn pasted_image_is_read() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = at_join_form().await?;
    let link = unanswered_link();
    let image = std::fs::read(save_qr_code(&desktop, &link)?)?;
    let _clipboard = desktop.copy("image/png", &image)?;
    desktop.keys("ctrl+v").await?;
    desktop.see("invitation-preview").await?;
    assert_eq!(desktop.see("invitation-input").await?, link);
    desktop.check_fit("preview").await?;
    desktop.finish().await
}

#[tokio::test]
async fn dropped_image_is_read() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = at_join_form().await?;
    let link = unanswered_link();
    let image = save_qr_code(&desktop, &link)?;
    desktop.drop_file(&image, "invitation-input").await?;
    desktop.see("invitation-preview").await?;
    assert_eq!(desktop.see("invitation-input").await?, link);
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn link_is_found_in_a_sentence() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = at_join_form().await?;
    let _clipboard = desktop
        .paste(&format!("Join me with `{}`.", unanswered_link()))
        .await?;
    desktop.see_text("preview-relay", "127.0.0.1").await?;
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn join_field_has_the_focus_and_enter_connects() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Computer::start().await?;
    desktop.click("join-with-code").await?;
    let _clipboard = desktop.paste(&unanswered_link()).await?;
    desktop.see("invitation-preview").await?;
    desktop.keys("Return").await?;
    desktop.see("words-same").await?;
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn unknown_flag_before_a_link_is_ignored() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let arguments = ["--new-window", &unanswered_link()];
    let desktop = Computer::open(Desktop::start(Keychain::Unlocked)?, &arguments).await?;
    desktop.see("invitation-preview").await?;
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn cancelled_join_leaves_no_error_in_another_group() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut desktop = Computer::start().await?;
    desktop.host("Desktop").await?;
    // Whether the cancelled group is drawn once more is a race, so it gets several chances.
    for _ in 0..4 {
        desktop.click("add-group").await?;
        desktop.click("join-with-code").await?;
        desktop.click("invitation-input").await?;
        let _clipboard = desktop.paste(&unanswered_link()).await?;
        desktop.click("connect").await?;
        desktop.click("cancel-join").await?;
        desktop
            .until("shown('group').length === 1 && shown('empty-group').length === 1")
            .await?;
        assert_eq!(desktop.count("error").await?, 0);
    }
    desktop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn preselected_relay_works_after_its_host_has_let_phones_in() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    laptop.host_for(&desktop).await?;
    laptop
        .window
        .invoke("set_phones_on", json!({ "on": true }))
        .await?;
    let (second, _) = laptop.host("Laptop").await?;
    let (code, _) = short_code(&laptop, &second).await?;
    desktop.click("add-group").await?;
    desktop.click("join-with-code").await?;
    desktop.fill("invitation-input", &code).await?;
    desktop.click("connect").await?;
    desktop.see("words-same").await?;
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn stopping_a_code_leaves_no_error_in_the_next_attempt() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let laptop = Computer::start().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let (_, address) = short_code(&laptop, &group).await?;
    let mut desktop = at_join_form().await?;
    enter_code(&mut desktop, "999 velvet cottage abbey", &address).await?;
    desktop.click("connect").await?;
    desktop.click("give-up-code").await?;
    desktop.click("connect").await?;
    desktop.see("give-up-code").await?;
    assert_eq!(desktop.count("error").await?, 0);
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn used_code_is_reported() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let laptop = Computer::start().await?;
    let (group, _) = laptop.host("Laptop").await?;
    let (code, address) = short_code(&laptop, &group).await?;
    let mut desktop = at_join_form().await?;
    desktop
        .window
        .invoke("take_code", json!({ "code": code, "relay": address }))
        .await?;
    // A text that waits keeps the relay serving codes, whatever became of the first one.
    laptop
        .window
        .invoke("send_text", json!({ "text": "other" }))
        .await?;
    enter_code(&mut desktop, &code, &address).await?;
    desktop.click("connect").await?;
    desktop.see_text("error", "already used").await?;
    desktop.check_fit("used").await?;
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn closed_invitation_is_reported_on_both_sides_and_a_new_one_works() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut laptop = Computer::start().await?;
    laptop.click("start-group").await?;
    laptop.see("qr-code").await?;
    let group = laptop.eval("shown('group')[0].dataset.group").await?;
    let group = group.as_str().context("no group")?;
    let link = laptop.invite(group).await?;
    laptop.click("back").await?;
    let mut desktop = at_join_form().await?;
    let _clipboard = desktop.paste(&link).await?;
    desktop.click("connect").await?;
    desktop.see("join-refused").await?;
    laptop
        .see_text("stale-request", "expired invitation")
        .await?;
    laptop.check_fit("inviter").await?;
    let mut desktop = desktop.restart(LOOPBACK).await?;
    desktop.see_text("[id=page-title]", "has expired").await?;
    desktop.check_fit("joiner").await?;
    assert_eq!(
        laptop
            .window
            .invoke("delivery_issues", json!({ "limit": 9 }))
            .await?["issues"],
        json!([])
    );

    laptop.click("stale-new-code").await?;
    laptop.click("show-link").await?;
    laptop.check_fit("link").await?;
    desktop.click("enter-new-code").await?;
    let _clipboard = desktop.paste(&laptop.see("invitation-link").await?).await?;
    desktop.keys("Return").await?;
    laptop.see("accept").await?;
    desktop.see("words-same").await?;
    laptop.click("back").await?;
    desktop.see("join-refused").await?;
    assert_eq!(desktop.count("group").await?, 1);
    desktop.finish().await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn removed_computer_joins_again_in_the_same_entry() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    let (group, _) = laptop.host_for(&desktop).await?;
    laptop.write(&group, "Before").await?;
    desktop.click("group").await?;
    desktop.see_text("message-text", "Before").await?;
    for step in [
        "group",
        "show-members",
        "[data-testid=member] > button",
        "remove-member",
        "confirm-go",
        "close-panel",
    ] {
        laptop.click(step).await?;
    }
    desktop.see("join-again").await?;
    desktop.check_fit("removed").await?;
    join_again(&mut laptop, &mut desktop).await?;
    desktop.see_text("message-text", "Before").await?;
    desktop.finish().await?;
    laptop.finish().await
}

/// Takes `guest` back into the group that `host` shows, and exchanges a message.
pub(super) async fn join_again(host: &mut Computer, guest: &mut Computer) -> anyhow::Result<()> {
    for step in ["pair-device", "tab-computer"] {
        host.click(step).await?;
    }
    // The switch stays under the pointer, whichever form of the invitation is above it.
    let top = |id: &str| format!("shown('{id}')[0]?.offsetTop");
    let before = host.until(&top("show-link")).await?;
    host.click("show-link").await?;
    assert_eq!(host.until(&top("show-short-code")).await?, before);
    host.click("copy-link").await?;
    let link = host.see("invitation-link").await?;
    host.until_copied(&link)?;
    guest.click("join-again").await?;
    guest.check_fit("join-again").await?;
    let _clipboard = guest.paste(&link).await?;
    guest.keys("Return").await?;
    guest.click("words-same").await?;
    host.click("accept").await?;
    guest.see("composer").await?;
    guest.type_text("Back again\n").await?;
    host.see_text("message-text", "Back again").await?;
    guest.until("shown('group').length === 1").await?;
    guest.check_fit("rejoined").await
}

#[tokio::test]
#[ignore = "slow"]
async fn computer_that_left_joins_again_from_a_screenshot() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let (mut laptop, mut desktop) = (Computer::start().await?, Computer::start().await?);
    laptop.host_for(&desktop).await?;
    for step in [
        "group",
        "show-members",
        "leave-group",
        "understood",
        "confirm-go",
        "join-again",
    ] {
        desktop.click(step).await?;
    }
    for step in ["group", "pair-device", "tab-computer", "show-link"] {
        laptop.click(step).await?;
    }
    let link = laptop.see("invitation-link").await?;
    laptop.until_drawn().await?;
    let screenshot = std::fs::read(laptop.screenshot("invitation")?)?;
    let _clipboard = desktop.copy("image/png", &screenshot)?;
    desktop.keys("ctrl+v").await?;
    desktop.see_text("invitation-input", &link).await?;
    desktop.click("connect").await?;
    desktop.click("words-same").await?;
    laptop.click("accept").await?;
    desktop.see("composer").await?;
    assert_eq!(desktop.count("group").await?, 1);
    desktop.finish().await?;
    laptop.finish().await
}
