//! A file that passes through the app's relay keeps the computer awake.

use std::sync::mpsc::{self, Sender};
use std::time::Duration;

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::process::wait_until;
use sealpost_tests::fixtures::session_bus;
use zbus::blocking::fdo::DBusProxy;
use zbus::message::Header;

use super::stage::{Stage, pair};

/// How long the app stays awake after the last progress.
const HOLD: Duration = Duration::from_secs(60);

/// Reports the connection, the reason and the flags of each inhibitor.
struct SessionManager(Sender<(String, String, u32)>);

#[zbus::interface(name = "org.gnome.SessionManager")]
impl SessionManager {
    #[expect(
        clippy::needless_pass_by_value,
        reason = "the macro hands the header over by value"
    )]
    fn inhibit(
        &self,
        _app: &str,
        _window: u32,
        reason: &str,
        flags: u32,
        #[zbus(header)] header: Header<'_>,
    ) -> u32 {
        let connection = header.sender().map(ToString::to_string).unwrap_or_default();
        let _ = self.0.send((connection, reason.to_owned(), flags));
        1
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn file_inhibits_only_suspend_and_only_for_a_while() -> anyhow::Result<()> {
    const SUSPEND_ONLY: u32 = 4;
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let (sender, inhibitors) = mpsc::channel();
    let bus = session_bus::connect(&stage.desktop)?
        .serve_at("/org/gnome/SessionManager", SessionManager(sender))?
        .name("org.gnome.SessionManager")?
        .build()?;
    let window = stage.open(&[]).await?;
    let guest = Device::new("guest", "Ben")?;
    pair(&window, &guest).await?;

    // The app doesn't fetch a file of this size by itself, so only its relay moves bytes.
    let file = guest.folder().join("film");
    write_random(&file, 30 << 20)?;
    guest.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])?;
    let (connection, reason, flags) = inhibitors.recv_timeout(TIMEOUT)?;
    assert_eq!((&*reason, flags), ("Transferring files", SUSPEND_ONLY));

    // An inhibitor lasts as long as its connection.
    let bus = DBusProxy::new(&bus)?;
    let is_held = || {
        bus.name_has_owner(connection.as_str().try_into().ok()?)
            .ok()
    };
    tokio::time::sleep(HOLD / 2).await;
    assert_eq!(is_held(), Some(true));
    wait_until("the release", || (!is_held()?).then_some(()))?;
    window.close()
}
