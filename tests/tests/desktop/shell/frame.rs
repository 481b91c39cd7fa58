//! How large the window is and draws, and what of that the next start has.

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::driver::AppWindow;
use sealpost_tests::fixtures::session_bus::TrayHost;
use serde_json::json;

use super::stage::Stage;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn keys_zoom_from_the_first_screen_on_and_the_next_start_keeps_it() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked).unwrap();
    let window = stage.open(&[]).await.unwrap();
    window.element("device-name").await.unwrap();
    for percent in [110, 125, 150, 175, 200] {
        zoom_by(&stage, &window, "ctrl+plus", percent)
            .await
            .unwrap();
    }
    window.close().unwrap();

    let window = stage.open(&[]).await.unwrap();
    window.element("device-name").await.unwrap();
    until_zoom(&window, 200).await.unwrap();
    zoom_by(&stage, &window, "ctrl+minus", 175).await.unwrap();
    zoom_by(&stage, &window, "ctrl+0", 100).await.unwrap();
    window.close().unwrap();
}

async fn zoom_by(
    stage: &Stage,
    window: &AppWindow,
    keys: &str,
    percent: u16,
) -> anyhow::Result<()> {
    let has_keyboard = "return document.hasFocus()";
    window
        .run_until("the keyboard", has_keyboard, vec![])
        .await?;
    stage.manage_window(&["key", keys])?;
    until_zoom(window, percent).await
}

/// Waits until the page knows of a zoom, and has so much less room in the same window.
async fn until_zoom(window: &AppWindow, percent: u16) -> anyhow::Result<()> {
    const IS_ZOOMED: &str = "return document.documentElement.dataset.zoom == arguments[0] \
         && Math.abs(100 * outerWidth / innerWidth - arguments[0]) < 2";
    let what = format!("a zoom of {percent} %");
    window
        .run_until(&what, IS_ZOOMED, vec![json!(percent)])
        .await?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn a_maximised_window_stays_so_through_hidden_starts() {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked).unwrap();
    stage.store_frame((800, 600), true).unwrap();
    for is_looked_at in [false, true] {
        let tray = TrayHost::start(&stage.desktop).unwrap();
        let mut app = stage.start(&["--hidden"]).unwrap();
        tray.until_icon().unwrap();
        tray.until_line("No groups yet", |_| true).unwrap();
        if is_looked_at {
            tray.choose("Show").unwrap();
            stage.until_property("_NET_WM_STATE", "MAXIMIZED").unwrap();
        }
        tray.quit().unwrap();
        assert!(app.wait(TIMEOUT).unwrap().success());
    }
}
