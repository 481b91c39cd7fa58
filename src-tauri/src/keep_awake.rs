//! Keeps the computer from falling asleep by itself. The screen may still turn off and lock.

use std::sync::mpsc::{self, Sender};

/// Holds the system's inhibitor on a thread of its own: taking one may block, and on Windows it
/// belongs to the thread that took it.
#[derive(Debug)]
pub struct KeepAwake(Sender<Option<String>>);

impl KeepAwake {
    /// Starts the thread, which holds nothing yet.
    pub fn start() -> Self {
        let (sender, reasons) = mpsc::channel::<Option<String>>();
        let thread = std::thread::Builder::new().name("keep-awake".to_owned());
        let started = thread.spawn(move || {
            let mut inhibitor = None;
            for reason in reasons {
                drop(inhibitor.take());
                inhibitor = reason.and_then(|reason| inhibit(&reason));
            }
        });
        if started.is_err() {
            tracing::warn!("no thread to keep the computer awake");
        }
        Self(sender)
    }

    /// Keeps the computer awake for a reason that the system may show, or lets it sleep.
    pub fn set(&self, reason: Option<String>) {
        let _ = self.0.send(reason);
    }
}

#[cfg(not(target_os = "linux"))]
fn inhibit(reason: &str) -> Option<keepawake::KeepAwake> {
    use crate::options::{IDENTIFIER, PRODUCT_NAME};

    keepawake::Builder::default()
        .idle(true)
        .app_name(PRODUCT_NAME)
        .app_reverse_domain(IDENTIFIER)
        .reason(reason)
        .create()
        .inspect_err(|_| tracing::warn!("the computer can't be kept awake"))
        .ok()
}

/// Asks the desktop, which ends the inhibitor when the returned connection closes. GNOME, Cinnamon
/// and MATE have the first interface, and KDE and Xfce the second.
///
/// `keepawake` would ask logind, which before version 257 ignores the lock when the same user's
/// desktop suspends (<https://github.com/systemd/systemd/issues/29818>).
#[cfg(target_os = "linux")]
fn inhibit(reason: &str) -> Option<zbus::blocking::Connection> {
    use crate::options::DESKTOP_ENTRY;

    const SESSION: &str = "org.gnome.SessionManager";
    const NO_WINDOW: u32 = 0;
    const SUSPEND: u32 = 4;

    let bus = crate::session_bus::connect(std::time::Duration::from_secs(10)).ok()?;
    let inhibited = bus
        .call_method(
            Some(SESSION),
            "/org/gnome/SessionManager",
            Some(SESSION),
            "Inhibit",
            &(DESKTOP_ENTRY, NO_WINDOW, reason, SUSPEND),
        )
        .or_else(|_| {
            bus.call_method(
                Some("org.freedesktop.PowerManagement"),
                "/org/freedesktop/PowerManagement/Inhibit",
                Some("org.freedesktop.PowerManagement.Inhibit"),
                "Inhibit",
                &(DESKTOP_ENTRY, reason),
            )
        });
    inhibited
        .inspect_err(|_| tracing::debug!("this desktop offers no way to stay awake"))
        .ok()
        .map(|_| bus)
}

/// Exempts the app from App Nap, which would slow its relay down while no window is visible. The
/// exemption lasts until the result is dropped, and doesn't prevent sleep.
#[cfg(target_os = "macos")]
pub fn prevent_app_nap() -> impl Sized {
    use objc2_foundation::{NSActivityOptions, NSProcessInfo, NSString};

    NSProcessInfo::processInfo().beginActivityWithOptions_reason(
        NSActivityOptions::UserInitiatedAllowingIdleSystemSleep,
        &NSString::from_str("Receiving messages"),
    )
}
