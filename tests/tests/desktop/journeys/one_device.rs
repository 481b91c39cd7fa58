//! Sending to one of three computers, by a drop on it, by keyboard alone and from the tray.

use std::fs;

use anyhow::ensure;
use sealpost_tests::fixtures::desktop::{Desktop, Keychain};
use sealpost_tests::fixtures::device_process::{Device, RunningCommand};
use sealpost_tests::fixtures::settle::settle;
use serde_json::{Value, json};

use super::computer::{Computer, LOOPBACK};

/// Laptop has the group's conversation open. Desk and Attic run the command line.
struct Household {
    laptop: Computer,
    group: String,
    desk: Device,
    attic: Device,
    _daemons: [RunningCommand; 2],
}

impl Household {
    async fn start() -> anyhow::Result<Self> {
        Self::around(Computer::start().await?).await
    }

    async fn around(mut laptop: Computer) -> anyhow::Result<Self> {
        let (group, _) = laptop.host("Laptop").await?;
        let (desk, attic) = (Device::new("desk", "Desk")?, Device::new("attic", "Attic")?);
        laptop.admit(&group, &desk).await?;
        laptop.admit(&group, &attic).await?;
        let daemons = [desk.start_daemon()?, attic.start_daemon()?];
        settle(&[&laptop, &desk, &attic])?;
        for pointer in ["/addressees/0/isOutdated", "/addressees/1/isOutdated"] {
            assert_eq!(laptop.in_group(&group, pointer).await?, false);
        }
        laptop.click("group").await?;
        laptop.see_text("addressees", "Everyone").await?;
        Ok(Self {
            laptop,
            group,
            desk,
            attic,
            _daemons: daemons,
        })
    }

    /// Fails if Attic has `text`. It gets Laptop's messages in order, so it would have it by the
    /// time that a later one arrives.
    async fn check_attic_lacks(&self, text: &str) -> anyhow::Result<()> {
        self.laptop.write(&self.group, "Dinner is ready").await?;
        self.attic.wait_until_listed("Dinner is ready")?;
        let messages = Value::from(self.attic.run_well(&["messages"])?).to_string();
        ensure!(!messages.contains(text), "Attic has {text}");
        Ok(())
    }
}

/// Like [`Computer::hover`] on a zoomed page, in a window that is `width` pixels wide. WebKitGTK
/// leaves the zoom out of `devicePixelRatio`.
async fn aim_at(computer: &Computer, what: &str, width: Value) -> anyhow::Result<()> {
    let centre = format!(
        "shown('{what}').map((one) => one.getBoundingClientRect()).map((box) => \
        [box.x + box.width / 2, box.y + box.height / 2]\
        .map((at) => String(Math.round(at * {width} / innerWidth))))[0]"
    );
    let [x, y]: [String; 2] = serde_json::from_value(computer.until(&centre).await?)?;
    computer.xdotool(&["mousemove", "--window", &computer.window_id, &x, &y])?;
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn file_to_one_of_three_computers_takes_a_drop_and_enter() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let home = Household::start().await?;
    let laptop = &home.laptop;
    // The position of a drag must not depend on the zoom.
    let width = laptop.eval("innerWidth * devicePixelRatio").await?;
    let zoom = json!({ "zoomPercent": 150 });
    laptop.window.invoke("set_settings", zoom).await?;
    laptop.until("innerWidth < 700").await?;
    let file = laptop.home().join("holiday.bin");
    fs::write(&file, [7; 50_000])?;

    let source = laptop.drag_item(file.as_os_str(), "composer").await?;
    aim_at(laptop, "[data-device=Desk]", width).await?;
    laptop.see_text("[data-aimed=true]", "Desk").await?;
    laptop.until_drawn().await?;
    laptop.screenshot("dragging")?;
    laptop.release_drag(source)?;
    laptop.until_attached(1).await?;
    laptop.until_drawn().await?;
    laptop.screenshot("preview")?;
    laptop.keys("Return").await?;

    laptop.see_text("addressed", "To Desk").await?;
    laptop.until_gone("attachments").await?;
    laptop.see_text("addressees", "Everyone").await?;
    // At this zoom the window's height is fractional, which the check would take for an overflow.
    laptop.keys("ctrl+0").await?;
    laptop.until("innerWidth >= 700").await?;
    laptop.check_fit("queued").await?;
    home.desk.assert_saves(&file)?;
    home.check_attic_lacks("holiday.bin").await?;
    home.laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn text_to_one_computer_takes_only_the_keyboard_and_survives_a_restart() -> anyhow::Result<()>
{
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let mut home = Household::start().await?;
    let laptop = &home.laptop;
    laptop
        .until("document.activeElement.id === 'composer'")
        .await?;
    laptop.keys("shift+Tab shift+Tab Return").await?;
    laptop.see("addressee-list").await?;
    laptop.until_drawn().await?;
    laptop.screenshot("choosing")?;
    // The devices follow Everyone in alphabetical order.
    laptop.keys("Down Down Return").await?;
    laptop.see_text("addressees", "Desk").await?;
    laptop.type_text("The code is 4711\nAnd the PIN").await?;
    laptop.see_text("addressed", "To Desk").await?;
    home.desk.wait_until_listed("The code is 4711")?;
    home.check_attic_lacks("4711").await?;

    let is_saved = |view: &Value| view["groups"][0]["draft"] == "And the PIN";
    laptop.window.until_view("the draft", is_saved).await?;
    home.laptop = home.laptop.restart(LOOPBACK).await?;
    home.laptop.see_text("composer", "And the PIN").await?;
    home.laptop.see_text("addressees", "Desk").await?;
    home.laptop.check_fit("restarted").await?;
    home.laptop.finish().await
}

#[tokio::test]
#[ignore = "slow"]
async fn tray_sends_the_clipboard_to_one_computer() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let desktop = Desktop::start(Keychain::Unlocked)?;
    let (laptop, tray) = Computer::open_with_tray(desktop, LOOPBACK).await?;
    let home = Household::around(laptop).await?;
    let laptop = &home.laptop;
    let _clipboard = laptop.copy("UTF8_STRING", b"The code is 4711")?;
    tray.choose_in("Send clipboard to", "Desk")?;
    laptop.see_text("caption", "The code is 4711").await?;
    laptop.check_fit("preview").await?;
    laptop.send_preview("").await?;
    laptop.see_text("addressed", "To Desk").await?;
    laptop.see_text("addressees", "Everyone").await?;
    home.desk.wait_until_listed("The code is 4711")?;
    home.check_attic_lacks("4711").await?;
    home.laptop.finish().await
}
