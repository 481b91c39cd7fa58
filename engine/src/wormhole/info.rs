//! Snapshots of lasting wormholes for display: their states and received messages.

use sealpost_protocol::wormhole::WormholeCode;
use zeroize::Zeroizing;

use super::name::WormholeName;
use crate::core::discovery::relay_url::RelayUrl;
use crate::core::error::StorageFault;
use crate::core::wormhole::{WormholeEnd, WormholeTrouble};
use crate::net::LinkFailure;

/// A lasting wormhole as it stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WormholeInfo {
    /// What it is called on this device.
    pub name: WormholeName,
    /// What the other side says it is called; empty before it has.
    pub peer_name: String,
    /// The URL of the relay's web port.
    pub relay: RelayUrl,
    /// How far it is.
    pub state: WormholeState,
    /// When it was begun.
    pub made_at_ms: u64,
    /// When something of the other side was handled last.
    pub heard_ms: Option<u64>,
    /// Own messages that the relay isn't known to have.
    pub waiting: u64,
    /// Own messages that the relay has and the other side isn't known to have.
    pub on_relay: u64,
    /// Own messages that the other side isn't known to have had when it ended; they are dropped.
    pub untaken: u64,
    /// How many of the peer's messages were lost without the user having been notified yet. See
    /// [`super::Wormholes::missed_told`].
    pub missed: u64,
    /// What arrived and wasn't handled.
    pub arrived: u64,
    /// Whether its mailbox is open now.
    pub is_open: bool,
    /// What keeps it from getting on, if something does.
    pub trouble: Option<WormholesTrouble>,
}

/// How far a lasting wormhole is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WormholeState {
    /// It is being made with a code, once there is one.
    ByCode(Option<WormholeCode>),
    /// Both sides have its seed; nothing was heard of the other one in it yet.
    Unheard,
    /// It works.
    Active,
    /// It was ended here; the other side doesn't know that yet.
    Ending,
    /// It can't go on, and keeps its state until a person decides.
    Stopped(WormholeEnd),
    /// It is over; only what arrived is still there.
    Ended(WormholeEnd),
}

impl WormholeState {
    /// A stable name for each kind.
    #[must_use]
    pub const fn code(&self) -> &'static str {
        match self {
            Self::ByCode(_) => "byCode",
            Self::Unheard => "unheard",
            Self::Active => "active",
            Self::Ending => "ending",
            Self::Stopped(_) => "stopped",
            Self::Ended(_) => "ended",
        }
    }
}

/// What keeps a lasting wormhole from getting on. All of it is tried again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WormholesTrouble {
    /// The relay isn't reached.
    NotReached(LinkFailure),
    /// The relay doesn't let it get on.
    Relay(WormholeTrouble),
    /// The store can't be used.
    Storage(StorageFault),
}

impl WormholesTrouble {
    /// A stable name for each kind.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::NotReached(failure) => failure.code(),
            Self::Relay(trouble) => trouble.code(),
            Self::Storage(_) => "storage",
        }
    }
}

/// A message that arrived and wasn't handled.
#[derive(Clone, PartialEq, Eq)]
pub struct WormholeArrived {
    /// Its number: higher ones came later, and it is never given again.
    pub number: u64,
    /// What it says.
    pub body: Zeroizing<Vec<u8>>,
    /// When it arrived here.
    pub arrived_at_ms: u64,
}

redacted_debug!(WormholeArrived { number });
