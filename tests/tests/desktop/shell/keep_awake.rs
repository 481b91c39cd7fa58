//! A file that passes through the app's relay keeps the computer awake.

use std::sync::mpsc::{self, Sender};

use sealpost_testkit::wait::TIMEOUT;
use sealpost_tests::fixtures::desktop::Keychain;
use sealpost_tests::fixtures::device_process::Device;
use sealpost_tests::fixtures::file_tree::write_random;
use sealpost_tests::fixtures::session_bus;

use super::stage::{Stage, pair};

/// Reports the reason and the flags of each inhibitor.
struct SessionManager(Sender<(String, u32)>);

#[zbus::interface(name = "org.gnome.SessionManager")]
impl SessionManager {
    fn inhibit(&self, _app: &str, _window: u32, reason: &str, flags: u32) -> u32 {
        let _ = self.0.send((reason.to_owned(), flags));
        1
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "slow"]
async fn file_inhibits_suspend_but_not_the_screen_lock() -> anyhow::Result<()> {
    const SUSPEND_ONLY: u32 = 4;
    let _turn = crate::ONE_AT_A_TIME.lock().await;
    let stage = Stage::set(Keychain::Unlocked)?;
    let (sender, inhibitors) = mpsc::channel();
    let _manager = session_bus::connect(&stage.desktop)?
        .serve_at("/org/gnome/SessionManager", SessionManager(sender))?
        .name("org.gnome.SessionManager")?
        .build()?;
    let window = stage.open(&[]).await?;
    let guest = Device::new("guest", "Ben")?;
    pair(&window, &guest).await?;
    assert!(inhibitors.try_recv().is_err());

    // The app doesn't fetch a file of this size by itself, so only its relay moves bytes.
    let file = guest.folder().join("film");
    write_random(&file, 30 << 20)?;
    guest.run_well(&["send", "--file", &file.to_string_lossy(), "--wait", "60"])?;
    let expected = ("Transferring files".to_owned(), SUSPEND_ONLY);
    assert_eq!(inhibitors.recv_timeout(TIMEOUT)?, expected);
    window.close()
}
