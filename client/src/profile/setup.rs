//! What a program tells the client before a profile is opened.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use sealpost_engine::clock::{Clock, SystemClock};
use sealpost_engine::discovery::{self, Discovery};
use sealpost_engine::keys::KeychainStore;
use sealpost_protocol::limit;
use sealpost_relay::OwnAddress;

use super::computer_name;
use crate::error::Error;
use crate::profile::keys::Keychain;
use crate::texts::{CurrentCatalogue, Language};

/// How much of a profile a program opens, and whether it lets another program take over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// The app or the daemon. It opens all groups, the relay and the phones, and never hands the
    /// profile over to another process.
    Resident,
    /// A command with in-memory state, such as a pairing. It opens groups on first use, and never
    /// hands the profile over to another process.
    Interactive,
    /// Any other command. It opens groups on first use, and hands the profile over when a
    /// `Resident` or `Interactive` process asks for it.
    Command,
}

/// The configuration and system dependencies of a client.
#[derive(Clone)]
pub struct Setup {
    /// The directory that contains one subdirectory for each profile.
    pub data_dir: PathBuf,
    /// The name of the profile.
    pub profile: String,
    /// The kind of program, which determines how much of the profile is opened.
    pub mode: Mode,
    /// The embedded relay's host in invitations. `None` selects this computer's best local address.
    pub relay_host: Option<String>,
    /// Finds the addresses at which other devices can reach this computer, best first.
    pub local_addresses: Arc<dyn Fn() -> Vec<OwnAddress> + Send + Sync>,
    /// The mDNS browser that finds relays on the local network.
    pub discovery: Discovery,
    /// Whether the embedded relay may advertise itself through mDNS.
    pub announces: bool,
    /// The receive and push ports that the embedded relay tries first. Zero selects any free port.
    pub usual_ports: (u16, u16),
    /// The web port that the relay tries first to serve short codes. Zero selects any free port.
    pub usual_web_port: u16,
    /// The device's name until the user has chosen one.
    pub suggested_device_name: String,
    /// The system's keychain.
    pub keychain: Arc<dyn Keychain>,
    /// The source of the current time.
    pub clock: Arc<dyn Clock>,
    /// The translated user-facing strings.
    pub catalogue: Arc<CurrentCatalogue>,
    /// Is told how far this process is with upgrading a group's database, in percent, and `None`
    /// when that is over. A program can't read the state meanwhile if its own call opens the group.
    pub on_upgrade: Arc<dyn Fn(Option<u8>) + Send + Sync>,
    /// Is told why a daemon's [`Connection`](crate::rpc::Connection) waits for the keychain, each
    /// time that the reason changes.
    pub on_keychain_wait: Arc<dyn Fn(Error) + Send + Sync>,
}

impl Setup {
    /// Creates a setup with the system's defaults. Must be called inside a tokio runtime.
    pub fn new(data_dir: PathBuf, profile: String, mode: Mode) -> Self {
        Self {
            data_dir,
            profile,
            mode,
            relay_host: None,
            local_addresses: Arc::new(sealpost_relay::own_addresses),
            discovery: Discovery::idle(),
            announces: !discovery::is_switched_off(),
            usual_ports: (limit::RECEIVE_PORT, limit::PUSH_PORT),
            usual_web_port: limit::WEB_PORT,
            suggested_device_name: computer_name(),
            keychain: Arc::new(KeychainStore::new()),
            clock: Arc::new(SystemClock),
            catalogue: Arc::new(CurrentCatalogue::new(Language::of_system())),
            on_upgrade: Arc::new(drop),
            on_keychain_wait: Arc::new(drop),
        }
    }

    /// Makes a call to the keychain fail with `keychain-locked` after `timeout`. `on_wait` runs when
    /// one has had no answer for a second.
    pub fn limit_keychain(
        &mut self,
        timeout: Duration,
        on_wait: impl Fn() + Send + Sync + 'static,
    ) {
        self.keychain = Arc::new(KeychainStore::with_timeout(timeout, on_wait));
    }

    /// The profile's folder.
    pub fn directory(&self) -> PathBuf {
        self.data_dir.join(&self.profile)
    }
}
