//! The way through the app that the README shows. Leaves its pictures in `target/tour`, from
//! where `scripts/screenshots --docs` takes them.

use anyhow::Context as _;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::photo::write_photos;
use sealpost_tests::fixtures::program::target_folder;
use serde_json::json;

use super::push_rubbish;
use super::stage::{Stage, admit};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn three_devices_go_the_way_that_the_readme_shows() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    stage.store_frame((1180, 760), false)?;
    let window = stage.open(&[]).await?;
    let desktop = Device::new("desktop", "Desktop")?;
    let server = Device::new("server", "Home server")?;
    window.type_into("device-name", "Laptop").await?;
    window.click("start-group").await?;
    window.element("qr-code").await?;
    picture(&window, "pairing").await?;
    admit(&window, &desktop).await?;
    window.click("pair-device").await?;
    let link = admit(&window, &server).await?;

    let _online = (desktop.start(&["tail"])?, server.start(&["tail"])?);
    talk(&window, &desktop, &server).await?;
    share_photos(&window, &desktop).await?;
    window.click("show-members").await?;
    window.element("rename-group").await?;
    picture(&window, "window").await?;
    window.click("close-panel").await?;

    choose_theme(&window, "dark").await?;
    server.run_well(&["send", "The photos are copied.", "--wait", "60"])?;
    window
        .until_view("a new message", |view| view["groups"][0]["unread"] == 1)
        .await?;
    window.click("group").await?;
    window.element("message").await?;
    picture(&window, "window-dark").await?;
    window.click("show-relay").await?;
    window.click("test-relay").await?;
    window.element("test-steps").await?;
    until_count(&window, "[data-testid=test-relay]:disabled", 0).await?;
    until_count(&window, "[data-step][data-state=failed]", 0).await?;
    picture(&window, "relay").await?;
    window.click("close-panel").await?;

    choose_theme(&window, "light").await?;
    push_rubbish(&link).await?;
    window.click("issues").await?;
    window.element("issue").await?;
    picture(&window, "issues").await?;
    window.close()
}

/// Each text is shown before the next is written, and the window's own are delivered.
async fn talk(window: &AppWindow, desktop: &Device, server: &Device) -> anyhow::Result<()> {
    let texts = [
        (Some(server), "Backup done: 12,408 files, no errors."),
        (None, "Milk, eggs, and the good bread if they have it."),
        (
            Some(desktop),
            "The 8:14 still runs on Sundays: https://example.org/trains",
        ),
        (None, "Please water the tomatoes before we leave."),
    ];
    for (before, (author, text)) in texts.into_iter().enumerate() {
        if let Some(device) = author {
            device.run_well(&["send", text, "--wait", "60"])?;
        } else {
            window.type_into("composer", text).await?;
            window.click("send").await?;
        }
        until_count(window, "[data-testid=message]", before + 1).await?;
    }
    let id_of = async |row: usize| {
        let script =
            "return document.querySelectorAll('[data-message-id]')[arguments[0]].dataset.messageId";
        let id = window.run(script, vec![json!(row)]).await?;
        id.as_str().map(str::to_owned).context("no id")
    };
    until_count(window, "[data-state=delivered]", 2).await?;
    desktop.run_well(&["react", &id_of(1).await?, "👍"])?;
    desktop.run_well(&["send", "Done 🍅", "--reply", &id_of(3).await?])?;
    until_count(window, "[data-testid=reaction], [data-testid=quote]", 2).await?;
    window
        .until_view("all to be read", |view| view["groups"][0]["unread"] == 0)
        .await?;
    Ok(())
}

async fn share_photos(window: &AppWindow, desktop: &Device) -> anyhow::Result<()> {
    const PHOTOS: u16 = 3;
    for photo in write_photos(&desktop.folder().join("camera"), PHOTOS, 1200)? {
        desktop.run_well(&["send", "--file", &photo.to_string_lossy()])?;
    }
    until_count(window, "[data-sharp=true]", PHOTOS.into()).await?;
    window.click("auto-save-decline").await?;
    until_count(window, "[data-testid=auto-save-offer]", 0).await
}

async fn choose_theme(window: &AppWindow, theme: &str) -> anyhow::Result<()> {
    window.click("settings").await?;
    window
        .element("theme")
        .await?
        .select_by_value(theme)
        .await?;
    until_count(window, &format!("html[data-theme={theme}]"), 1).await
}

async fn until_count(window: &AppWindow, selector: &str, count: usize) -> anyhow::Result<()> {
    const ARE_THERE: &str =
        "return document.querySelectorAll(arguments[0]).length === arguments[1]";
    let what = format!("{count} of {selector}");
    window
        .run_until(&what, ARE_THERE, vec![json!(selector), json!(count)])
        .await?;
    Ok(())
}

async fn picture(window: &AppWindow, name: &str) -> anyhow::Result<()> {
    const IS_STILL: &str = "return document.getAnimations().every((one) => \
         one.playState !== 'running' || one.effect.getComputedTiming().endTime > 2000)";
    window
        .run_until("the end of transitions", IS_STILL, vec![])
        .await?;
    let folder = target_folder()?.with_file_name("tour");
    window
        .screenshot(&folder.join(format!("{name}.png")))
        .await?;
    Ok(())
}
