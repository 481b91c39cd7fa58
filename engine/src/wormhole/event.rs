//! What listeners are told about the wormholes that last.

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
    /// So many messages of the other side are lost: neither it nor the server has them. It
    /// shows in [`super::WormholeInfo::missed`] until somebody says that it was told.
    Missed(WormholeName, u64),
}

/// The events for one listener, from the call on that made this.
pub type WormholesEvents = listeners::Events<WormholesEvent>;

/// Who listens.
pub(super) type Listeners = listeners::Listeners<WormholesEvent>;
