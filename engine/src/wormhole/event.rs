//! The events that lasting wormholes emit.

use super::name::WormholeName;
use crate::actor::listeners;

/// Something happened to a lasting wormhole.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum WormholesEvent {
    /// One is there, has gone, or stands otherwise: see [`super::Wormholes::list`].
    Changed(WormholeName),
    /// Something arrived: see [`super::Wormholes::arrived`].
    Arrived(WormholeName),
    /// Something that was sent got further: see [`super::WormholeInfo::waiting`].
    Sent(WormholeName),
    /// This many of the peer's messages are lost: neither the peer nor the server has them. They
    /// count in [`super::WormholeInfo::missed`] until [`super::Wormholes::missed_told`] is called.
    Missed(WormholeName, u64),
}

/// The events for one listener, from the call on that made this.
pub type WormholesEvents = listeners::Events<WormholesEvent>;
