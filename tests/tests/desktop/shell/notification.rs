//! A click on a notification leads to its group, whatever state the window is in.

use std::process::Command;

use anyhow::ensure;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::process::{OwnedProcess, wait_until};
use sealpost_tests::fixtures::session_bus::{NotificationServer, TrayHost};
use serde_json::json;

use super::stage::{HAS_FOCUS, Stage, pair};

/// The newest message on the screen.
const LAST_TEXT_IS: &str = "return [...document.querySelectorAll('[data-testid=\"message-text\"]')].at(-1)?.textContent.trim() === arguments[0]";

const TAKE_FOCUS_AWAY: &str = "document.activeElement?.blur()";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_click_leads_out_of_hiding_off_the_task_bar_and_through_a_dialog() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked).unwrap();
    let _tray = TrayHost::start(&stage.desktop).unwrap();
    let notices = NotificationServer::start(&stage.desktop).unwrap();
    let window = stage.open(&[]).await.unwrap();
    let guest = Device::new("guest", "Ben").unwrap();
    pair(&window, &guest).await.unwrap();
    window.element("composer").await.unwrap();

    // Closed, which hides it where there is a tray.
    stage.close_window().unwrap();
    click_next(&window, &notices, &guest, "hidden")
        .await
        .unwrap();
    stage.until_on_screen(true).unwrap();

    stage
        .manage_window(&["getactivewindow", "windowminimize"])
        .unwrap();
    stage.until_on_screen(false).unwrap();
    let clicked = click_next(&window, &notices, &guest, "minimised").await;
    let token = NotificationServer::activation_token(clicked.unwrap());
    stage.until_on_screen(true).unwrap();
    // On X11, GTK puts into this property the token that it would hand to a Wayland compositor.
    stage.until_property("_NET_STARTUP_ID", &token).unwrap();

    // A question is open, which covers all of the window.
    for dialog in ["support-bundle", "shortcuts"] {
        window.click("settings").await.unwrap();
        window.click(dialog).await.unwrap();
        window.element("close-dialog").await.unwrap();
        click_next(&window, &notices, &guest, dialog).await.unwrap();
        assert!(!window.is_shown("close-dialog").await, "{dialog} covers it");
    }
    window.close().unwrap();
}

/// Like GNOME's, it tells of a click only to the connection that showed the notification.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_click_in_dunst_brings_the_window_back() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let _tray = TrayHost::start(&stage.desktop)?;
    let mut dunst = Command::new("dunst");
    // Nothing goes away by itself, however slow the machine is.
    let settings = stage.desktop.folder().join("dunstrc");
    std::fs::write(&settings, "[urgency_normal]\ntimeout = 0\n")?;
    dunst.arg("-config").arg(settings);
    let _dunst = OwnedProcess::start("dunst", stage.desktop.place(&mut dunst))?;
    let until_shown = |count: &str| {
        wait_until(&format!("{count} notifications"), || {
            (dunstctl(&stage, &["count", "displayed"]).ok()? == count).then_some(())
        })
    };
    until_shown("0")?;
    let window = stage.open(&[]).await?;
    let guest = Device::new("guest", "Ben")?;
    pair(&window, &guest).await?;
    window.element("composer").await?;
    stage.close_window()?;
    // It says once that it goes on in the tray.
    until_shown("1")?;
    dunstctl(&stage, &["close-all"])?;
    until_shown("0")?;
    guest.run_well(&["send", "hello", "--wait", "20"])?;
    until_shown("1")?;
    dunstctl(&stage, &["action", "0"])?;
    stage.until_on_screen(true)?;
    window
        .run_until("the message", LAST_TEXT_IS, vec![json!("hello")])
        .await?;
    window.close()
}

fn dunstctl(stage: &Stage, arguments: &[&str]) -> anyhow::Result<String> {
    let mut command = Command::new("dunstctl");
    let output = stage.desktop.place(&mut command).args(arguments).output()?;
    ensure!(output.status.success(), "dunstctl failed: {output:?}");
    Ok(String::from_utf8(output.stdout)?.trim().to_owned())
}

/// Has the other device write, clicks on what comes of it, and waits until it is shown.
/// Returns the id of the notification.
async fn click_next(
    window: &AppWindow,
    notices: &NotificationServer,
    guest: &Device,
    text: &str,
) -> anyhow::Result<u32> {
    let before = notices.notices().len();
    guest.run_well(&["send", text, "--wait", "20"])?;
    let notice = notices.until_after(before, "a notification", |one| one.body.contains("Ben"))?;
    ensure!(notice.has_default, "a click does nothing");
    // A group that is open shows the message anyway: only the cursor tells that the click led.
    window.run(TAKE_FOCUS_AWAY, vec![]).await?;
    notices.click(notice.id)?;
    window
        .run_until("the message", LAST_TEXT_IS, vec![json!(text)])
        .await?;
    window
        .run_until("the cursor", HAS_FOCUS, vec![json!("composer")])
        .await?;
    notices.close(notice.id)?;
    Ok(notice.id)
}
