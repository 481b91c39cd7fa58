//! The ways in which a shell can set up a device.

use sealpost_protocol::address::RelayAddress;

use super::Store;
use crate::core::group::device::{Device, Settings};
use crate::core::group::sessions::catch_up::Receiving;

/// A released way to set up a device, oldest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mode {
    /// [`Device::restore`] alone, which behaves like release 0.1.
    WithoutRoster,
    /// As `Engine::open`: a roster and one relay.
    OneRelay,
    /// As `Engine::open_with_several_relays`.
    WithoutPrekeys,
    /// As `Engine::open_with_forward_secrecy`, which the product uses.
    Shipped,
}

impl Mode {
    pub(crate) const OLDER: [Self; 3] = [Self::WithoutRoster, Self::OneRelay, Self::WithoutPrekeys];

    pub(super) fn restore(self, store: &Store, settings: Settings, now_ms: u64) -> Device {
        let device = match self {
            Self::WithoutRoster => Device::restore(store.snapshot(), settings, now_ms),
            _ => Device::restore_with(store.snapshot(), store.roster.clone(), settings, now_ms),
        };
        device.expect("a store is consistent after every commit")
    }

    /// Makes the calls with which the group's actor starts a restored device.
    pub(super) fn set_up(self, device: &mut Device, home: &RelayAddress) {
        let receiving = match self {
            Self::WithoutRoster => return,
            Self::OneRelay => Receiving::WithHandler,
            Self::WithoutPrekeys | Self::Shipped => Receiving::OnDemand,
        };
        device.handle_home(Some(home));
        device.handle_receiving(receiving);
        match self {
            Self::WithoutRoster | Self::OneRelay => {}
            Self::WithoutPrekeys => device.enable_several_relays(),
            Self::Shipped => device.enable_prekeys(),
        }
    }
}
