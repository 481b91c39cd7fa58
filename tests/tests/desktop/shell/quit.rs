//! `sealpost-app --quit` also ends an earlier release that still runs after an upgrade.

use anyhow::Context as _;
use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::session_bus;
use tokio::signal::unix::{SignalKind, signal};

use super::stage::Stage;

/// Like release 0.3, this takes the arguments of a second start and ignores `--quit`.
struct OldApp;

#[zbus::interface(name = "org.SingleInstance.DBus")]
impl OldApp {
    fn execute_callback(&self, _arguments: Vec<String>, _directory: String) {}
}

/// The name under which the app takes the arguments of a second start.
fn instance_name(stage: &Stage) -> anyhow::Result<String> {
    let mut app = stage.start(&["--hidden"])?;
    stage.until_profile()?;
    let bus = session_bus::connect(&stage.desktop)?.build()?;
    let names = zbus::blocking::fdo::DBusProxy::new(&bus)?.list_names()?;
    stage.start_again(&["--quit"])?;
    app.wait(TIMEOUT)?;
    let name = names.iter().find(|name| name.ends_with(".SingleInstance"));
    Ok(name.context("the app has no name")?.to_string())
}

#[tokio::test]
#[ignore = "slow"]
async fn app_that_ignores_quit_is_signalled() -> anyhow::Result<()> {
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let name = instance_name(&stage)?;
    let mut terminate = signal(SignalKind::terminate())?;
    let old_app = session_bus::connect(&stage.desktop)?
        .serve_at(format!("/{}", name.replace('.', "/")), OldApp)?
        .name(name)?
        .build()?;

    let mut quit = stage.start(&["--quit"])?;
    tokio::time::timeout(TIMEOUT, terminate.recv()).await?;
    old_app.close()?;
    assert!(quit.wait(TIMEOUT)?.success());
    Ok(())
}
