//! From the first start to a group, a phone and a second computer.

use sealpost_tests::fixtures::local_network::LocalNetwork;
use sealpost_tests::fixtures::phone::Phone;
use sealpost_tests::fixtures::relay_process::RelayProcess;

use super::computer::Computer;

#[tokio::test]
#[ignore = "slow"]
async fn enter_in_the_relay_address_starts_the_group() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let relay = RelayProcess::start()?;
    let mut laptop = Computer::start().await?;
    laptop.click("relay-elsewhere").await?;
    laptop.fill("relay-address", &relay.address()?).await?;
    laptop.keys("Return").await?;
    laptop.see("add-device").await?;
    laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn phone_then_computer_take_three_clicks_each() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let test = "journeys::first_start::phone_then_computer_take_three_clicks_each";
    if sealpost_tests::fixtures::phone::skip_without_chromium() {
        return Ok(());
    }
    let Some(network) = LocalNetwork::enter(test)? else {
        return Ok(());
    };
    let mut laptop = Computer::start_in_network().await?;
    let phone = Phone::open(&network, &laptop.desktop.folder().join("phone")).await?;
    add_phone(&mut laptop, &phone).await?;
    assert!(laptop.clicks <= 3, "{} clicks", laptop.clicks);

    let mut desktop = Computer::start_in_network().await?;
    laptop.clicks = 0;
    add_computer(&mut laptop, &mut desktop).await?;
    assert!(
        laptop.clicks <= 3 && desktop.clicks <= 3,
        "{} and {} clicks",
        laptop.clicks,
        desktop.clicks
    );

    desktop
        .see_text("connection", "Laptop is reachable")
        .await?;
    desktop.see_text("relay-line", "Relay is on").await?;
    desktop.type_text("Hello, both\n").await?;
    laptop.see_text("message-text", "Hello, both").await?;
    for (computer, name) in [
        (&mut laptop, "members"),
        (&mut desktop, "members-elsewhere"),
    ] {
        computer.check_fit(&format!("chat-{name}")).await?;
        computer.click("show-members").await?;
        computer.see_text("member-phone", "through Laptop").await?;
        computer.screenshot(name)?;
    }
    desktop.click("show-history").await?;
    desktop
        .see_text("membership-history", "Laptop was already in the group")
        .await?;
    desktop.finish().await?;
    laptop.finish().await
}

async fn add_phone(laptop: &mut Computer, phone: &Phone) -> anyhow::Result<()> {
    laptop.see("device-name").await?;
    laptop.check_fit("start").await?;
    laptop.keys("ctrl+a").await?;
    laptop.type_text("Laptop").await?;
    laptop.click("start-group").await?;
    laptop.see("qr-code").await?;
    let url = laptop
        .window
        .scan_code(&laptop.desktop.folder().join("code.png"))
        .await?;
    laptop.check_fit("phone-code").await?;
    phone.scan(&url).await?;
    let only_digits = |text: String| text.replace(|c: char| !c.is_ascii_digit(), "");
    let digits = only_digits(laptop.see("phone-digits").await?);
    assert!(only_digits(phone.text("digits").await?).ends_with(&digits));
    assert_eq!(phone.text("same").await?, laptop.see("phone-same").await?);
    laptop.check_fit("digits").await?;
    phone.tap("same").await?;
    laptop.click("phone-same").await?;
    phone.type_into("composer", "Hello from the phone").await?;
    phone.tap("send").await?;
    laptop
        .see_text("message-text", "Hello from the phone")
        .await
}

async fn add_computer(laptop: &mut Computer, desktop: &mut Computer) -> anyhow::Result<()> {
    laptop.click("pair-device").await?;
    laptop.click("tab-computer").await?;
    let code = laptop.see("spoken-code").await?;
    laptop.check_fit("short-code").await?;
    desktop.see("device-name").await?;
    desktop.keys("ctrl+a").await?;
    desktop.type_text("Desktop").await?;
    desktop.click("join-with-code").await?;
    desktop.see_text("code-relays", "Laptop").await?;
    assert!(!desktop.see("code-relays").await?.contains("192.168."));
    desktop.check_fit("join-form").await?;
    desktop.type_text(&code.replace('-', " ")).await?;
    desktop.check_fit("join-typed").await?;
    desktop.keys("Return").await?;
    let words = laptop.see("words").await?;
    desktop.see_text("words", &words).await?;
    assert_eq!(
        laptop.see("accept").await?,
        desktop.see("words-same").await?
    );
    laptop.check_fit("request").await?;
    desktop
        .see_text("join-stand-in", "when Laptop is off")
        .await?;
    desktop.check_fit("words").await?;
    desktop.click("words-same").await?;
    desktop.check_fit("waiting").await?;
    laptop.click("accept").await?;
    desktop.see("composer").await.map(drop)
}
