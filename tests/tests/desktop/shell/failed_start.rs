//! A start that fails says so outside of the error output, and leaves a log.

use std::fs;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::process::OwnedProcess;
use sealpost_tests::fixtures::session_bus::{NotificationServer, TrayHost};

use super::stage::Stage;

#[tokio::test]
async fn start_without_a_display_notifies_and_logs_nothing_personal() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Missing)?;
    let notices = NotificationServer::start(&stage.desktop)?;
    let mut command = stage.command(&[]);
    let mut app = OwnedProcess::start("sealpost-app", command.env_remove("DISPLAY"))?;
    assert_eq!(app.wait(TIMEOUT)?.code(), Some(1));

    let log = stage.desktop.folder().join("profiles/app.log");
    let notice = notices.until("the failure", |one| one.title.contains("couldn’t start"))?;
    assert!(notice.body.contains(&*log.to_string_lossy()), "{notice:?}");
    let logged = fs::read_to_string(log)?;
    assert!(logged.contains("no display could be opened"), "{logged}");
    assert!(!logged.contains('/'), "{logged}");
    Ok(())
}

#[tokio::test]
#[ignore = "slow"]
async fn start_beside_a_hung_app_shows_a_dialog() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let tray = TrayHost::start(&stage.desktop)?;
    let hung = stage.start(&["--hidden"])?;
    tray.until_icon()?;
    hung.freeze(true)?;

    let mut second = stage.start(&[])?;
    stage.until_property("_NET_WM_WINDOW_TYPE", "DIALOG")?;
    stage.until_on_screen(true)?;
    stage.close_window()?;
    assert_eq!(second.wait(TIMEOUT)?.code(), Some(1));
    let logged = fs::read_to_string(stage.desktop.folder().join("profiles/app.log"))?;
    assert!(logged.contains("not answering"), "{logged}");
    Ok(())
}
