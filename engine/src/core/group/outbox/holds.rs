//! Which members may be sent a `Sync` message at the moment. The others' copies are *held*.

use sealpost_protocol::key::DeviceKeys;

pub(in crate::core) struct Holds {
    released: Vec<DeviceKeys>,
    is_connected: bool,
    /// Whether the group ends, and spreads the copies that a relay has acknowledged.
    is_spreading: bool,
}

impl Holds {
    pub(crate) const fn new(
        released: Vec<DeviceKeys>,
        is_connected: bool,
        is_spreading: bool,
    ) -> Self {
        Self {
            released,
            is_connected,
            is_spreading,
        }
    }

    /// The members that may be sent a `Sync`.
    pub(crate) fn released(&self) -> &[DeviceKeys] {
        &self.released
    }

    /// The members to which messages that bypass the outbox can be pushed right now.
    pub(crate) fn reachable(&self) -> &[DeviceKeys] {
        if self.is_connected {
            &self.released
        } else {
            &[]
        }
    }

    /// Whether no new `Sync` may be pushed to `to`.
    pub(crate) fn holds_sync(&self, to: &DeviceKeys) -> bool {
        self.released.iter().all(|of| of.signing != to.signing)
    }

    /// Whether the outbox must hold back its `Sync` copies for `to`.
    pub(crate) fn holds_copies(&self, to: &DeviceKeys) -> bool {
        !self.is_spreading && self.holds_sync(to)
    }
}
