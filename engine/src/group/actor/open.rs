//! The options of opening a group, and the one change that is made to a closed group.

use std::path::PathBuf;
use std::sync::Arc;

use sealpost_protocol::address::RelayAddress;

use super::group::Group;
use crate::core::namespace::Namespace;
use crate::core::profile_id::ProfileId;
use crate::db::OpenError;
use crate::group::store::FLOOR;
use crate::keys::KeyStore;
use crate::os::clock::Clock;

/// The options for [`Engine::open`](crate::Engine::open).
pub struct OpenOptions {
    /// The profile's directory, which holds the group's database. It is created if it is missing.
    pub directory: PathBuf,
    /// Identifies the group within the profile. Each namespace has its own database and keys.
    pub namespace: Namespace,
    /// The profile that the keys belong to. Pass the same id every time the group is opened.
    pub profile_id: ProfileId,
    /// The relay to use. It replaces the stored address; `None` keeps the stored one.
    pub relay: Option<RelayAddress>,
    /// The name that other members see for this device. It is sanitized before use.
    pub device_name: String,
    /// Holds the device's identity and the key of the database.
    pub key_store: Arc<dyn KeyStore>,
    /// The source of wall-clock time.
    pub clock: Arc<dyn Clock>,
    /// An optional limit on the size of a message body. It can only lower the protocol's limit.
    pub max_payload_bytes: Option<usize>,
}

/// Makes a closed group's device a separate one, for a profile that was copied. It erases the keys
/// that the copies share, sends nothing and keeps the history. A group without other computers goes
/// on. Any other ends, which the result says, and can be joined again. Blocks.
///
/// # Errors
///
/// As [`Engine::open`](crate::Engine::open).
pub fn separate(options: &OpenOptions) -> Result<bool, OpenError> {
    let group = Group::open_above(FLOOR, options, options.clock.now_ms(), &|_| {})?;
    Ok(group.separate()?)
}
